// Create a passkey, log in with one, or reauthenticate with one. The forms are shown only if the browser supports
// passkeys and the portal is reached by a host name, since passkeys do not work with IP addresses.
const usable = window.PublicKeyCredential?.parseRequestOptionsFromJSON && !/^[\d.]+$|:/.test(location.hostname);
let autofill;

const optionsOf = async (form) => {
  if (!form.dataset.options) return JSON.parse(document.getElementById("js_data").textContent);
  const answer = await fetch(form.dataset.options, { headers: { Accept: "application/json" } });
  return answer.json();
};

const ask = async (form, how = {}) => {
  const { creation_options: creation, request_options: request } = await optionsOf(form);
  if (request) {
    return navigator.credentials.get({
      publicKey: PublicKeyCredential.parseRequestOptionsFromJSON(request.publicKey),
      ...how,
    });
  }
  const publicKey = PublicKeyCredential.parseCreationOptionsFromJSON(creation.publicKey);
  // The device stores the passkey itself, so that logging in needs no email address.
  Object.assign(publicKey.authenticatorSelection, { residentKey: "required", requireResidentKey: true });
  return navigator.credentials.create({ publicKey });
};

const send = (form, credential) => {
  form.elements.credential.value = JSON.stringify(credential);
  form.requestSubmit();
};

for (const form of usable ? document.querySelectorAll("form[data-passkey]") : []) {
  const failure = form.querySelector("[role=alert]");
  form.hidden = false;
  // A credential is valid only once, so clear it when the browser shows the page again.
  window.addEventListener("pageshow", () => {
    form.elements.credential.value = "";
  });
  form.addEventListener("submit", async (event) => {
    if (form.elements.credential.value) return;
    event.preventDefault();
    event.stopPropagation();
    autofill?.abort();
    failure.hidden = true;
    try {
      send(form, await ask(form));
    } catch {
      failure.hidden = false;
    }
  });
}
if (usable) for (const note of document.querySelectorAll("[data-without-passkeys]")) note.hidden = true;

// Let the browser offer passkeys in the autofill list of the email field.
const logIn = document.querySelector("form[data-options]");
if (usable && logIn) {
  PublicKeyCredential.isConditionalMediationAvailable?.()
    .then(async (offered) => {
      if (!offered) return;
      autofill = new AbortController();
      send(logIn, await ask(logIn, { mediation: "conditional", signal: autofill.signal }));
    })
    .catch(() => {}); // The user logs in another way.
}
