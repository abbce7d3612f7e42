// Passkeys: creating one, logging in with one, confirming with one that it is you. What needs them is shown only where the
// browser has them and the portal's address is a name: passkeys belong to names.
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
  // Kept by the device itself, so that it logs in without an email address being typed.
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
  // A passkey answers once: none is left in a form that came back.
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

// The browser offers passkeys among the addresses that it fills in.
const logIn = document.querySelector("form[data-options]");
if (usable && logIn) {
  PublicKeyCredential.isConditionalMediationAvailable?.()
    .then(async (offered) => {
      if (!offered) return;
      autofill = new AbortController();
      send(logIn, await ask(logIn, { mediation: "conditional", signal: autofill.signal }));
    })
    .catch(() => {}); // the reader logs in another way
}
