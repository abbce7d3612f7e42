// At an event's door, save ticks and find names without reloading the page. Both also work without this script.
{
  const form = document.getElementById("attendance");
  const search = document.getElementById("find-name");
  const announcement = document.getElementById("door-status");
  const ticks = [...document.querySelectorAll("button.tick")];
  const TIMEOUT = 10_000;

  // Show the server's state, which includes the ticks that were made on other phones.
  const show = ({ present, counts, figures, turnout }) => {
    for (const tick of ticks) {
      const isPresent = present.includes(Number(tick.value));
      tick.setAttribute("aria-pressed", isPresent);
      tick.name = isPresent ? "absent" : "present";
    }
    for (const number of document.querySelectorAll("[data-count]")) number.textContent = counts[number.dataset.count];
    for (const figure of document.querySelectorAll(".figures > li")) {
      const number = figures[figure.querySelector(".meta").textContent.trim()];
      if (number === undefined) continue;
      figure.querySelector(".number").firstChild.data = `${number} `;
      figure.querySelector("progress")?.setAttribute("value", number);
    }
    document.getElementById("turnout")?.replaceChildren(turnout);
    if (counts.present) document.getElementById("all-present")?.remove();
  };

  // Return the server's answer to a tick, or an error message if there is none.
  const send = async (body) => {
    // iOS 15 has no AbortSignal.timeout().
    const request = new AbortController();
    setTimeout(() => request.abort(), TIMEOUT);
    try {
      const response = await fetch(form.action, {
        method: "POST",
        body,
        headers: { Accept: "application/json" },
        redirect: "manual",
        signal: request.signal,
      });
      // After a session has ended, the server redirects to the log-in page or refuses the form's token.
      if (response.type === "opaqueredirect" || response.status === 403) return { error: form.dataset.loggedOut };
      return await response.json();
    } catch {
      return { error: form.dataset.failed };
    }
  };

  const save = async (tick, body) => {
    const answer = await send(body);
    await press.ended;
    tick.removeAttribute("aria-busy");
    const name = tick.querySelector("b").textContent;
    if (answer.error) {
      const fault = document.createElement("p");
      fault.className = "not-saved";
      fault.setAttribute("role", "alert");
      fault.textContent = `${name}. ${answer.error}`;
      tick.parentElement.append(fault);
      tick.parentElement.hidden = false;
      fault.scrollIntoView({ block: "nearest" });
    } else {
      show(answer);
      announcement.textContent = `${name}. ${answer.message}`;
    }
  };

  // Ticks are sent one after another, so that an older answer never replaces a newer one.
  let saving = Promise.resolve();
  for (const tick of ticks) {
    tick.addEventListener("click", (event) => {
      event.preventDefault();
      // The second half of a double press would take the tick back.
      if (event.detail > 1 || tick.hasAttribute("aria-busy")) return;
      tick.setAttribute("aria-busy", "true");
      tick.parentElement.querySelector(".not-saved")?.remove();
      const body = new FormData(form);
      body.set(tick.name, tick.value);
      saving = saving.then(() => save(tick, body));
    });
  }

  // This matches `unaccented_lower_words` on the server: lower case, and no diacritics.
  const bareWords = (text) =>
    text
      .toLowerCase()
      .normalize("NFKD")
      .replace(/\p{M}/gu, "")
      .match(/[\p{L}\p{N}]+/gu) ?? [];

  search?.addEventListener("input", () => {
    const wanted = bareWords(search.value);
    for (const line of document.querySelectorAll("[data-words]")) {
      const isFound = wanted.every((word) => line.dataset.words.includes(word));
      // A tick that was not saved stays in sight.
      line.hidden = !isFound && !line.querySelector(".not-saved");
    }
    const nobody = document.getElementById("nobody-found");
    nobody.hidden = !wanted.length || Boolean(document.querySelector("[data-words]:not([hidden])"));
    announcement.textContent = nobody.hidden ? "" : nobody.textContent;
  });
  // The list is filtered already, and loading the page again would drop the ticks that are still being sent.
  search?.form.addEventListener("submit", (event) => event.preventDefault());

  window.addEventListener("beforeunload", (event) => {
    if (document.querySelector(".tick[aria-busy]")) event.preventDefault();
  });
}
