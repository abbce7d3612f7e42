// Long forms: what is typed is kept at once, and lists of tags are chosen from what others use. All of it works without a script.

// The whole form goes to its own address a moment after the last change. The answer tells what the page has now seen, or what is
// typed next would be taken for a change of what somebody else has saved.
for (const form of document.querySelectorAll("form[data-keeps]")) {
  let waiting,
    keeping,
    changed = false;
  const state = form.querySelector("[data-kept]");
  const send = async () => {
    changed = false;
    const body = new FormData(form);
    body.set("keep", "1");
    try {
      const answer = await fetch(form.action, { method: "POST", body, keepalive: true });
      if (!answer.ok) throw new Error(answer.status);
      const { seen, words } = await answer.json();
      form.elements.seen.value = seen;
      state.textContent = words;
    } catch {
      changed = true;
      state.textContent = state.dataset.failed; // the button saves, or says what is the matter
    }
  };
  // One after the other: the next has to say what this one has saved.
  const keep = () => {
    keeping = (keeping ?? Promise.resolve()).then(send);
  };
  form.addEventListener("input", () => {
    changed = true;
    clearTimeout(waiting);
    waiting = setTimeout(keep, 1500);
  });
  window.addEventListener("pagehide", () => {
    if (changed) send();
  });
  // What is on its way first comes back, so that the button sends what the page has seen.
  form.addEventListener("submit", async (event) => {
    clearTimeout(waiting);
    changed = false;
    if (!keeping) return;
    event.preventDefault();
    event.stopPropagation();
    const { submitter } = event;
    await keeping;
    keeping = undefined;
    changed = false;
    setTimeout(() => form.requestSubmit(submitter)); // a form that is being submitted does not begin again
  });
}

// Names of tags below the field: pressing one puts it in the place of what is being typed.
for (const area of document.querySelectorAll("textarea[data-tags]")) {
  const choices = document.createElement("p");
  choices.className = "tags tag-choices";
  area.after(choices);
  let waiting,
    asked = 0;
  const last = () => area.value.slice(Math.max(...[",", ";", "\n"].map((mark) => area.value.lastIndexOf(mark))) + 1);
  const suggest = async () => {
    const turn = ++asked;
    const query = new URLSearchParams({ q: last().trim(), side: area.name });
    const { names } = await (await fetch(`${area.dataset.tags}?${query}`)).json();
    if (turn !== asked) return;
    const present = area.value
      .toLowerCase()
      .split(/[,;\n]/)
      .map((tag) => tag.trim());
    choices.replaceChildren(
      ...names
        .filter((name) => !present.includes(name.toLowerCase()))
        .map((name) => {
          const button = document.createElement("button");
          button.type = "button";
          button.className = "tag";
          button.textContent = `+ ${name}`;
          button.addEventListener("click", () => {
            const before = area.value.slice(0, area.value.length - last().length).trimEnd();
            area.value = `${before}${before ? " " : ""}${/[,;|"]/.test(name) ? `"${name.replaceAll('"', '""')}"` : name}, `;
            area.focus();
            area.dispatchEvent(new Event("input", { bubbles: true }));
          });
          return button;
        }),
    );
  };
  area.addEventListener("focus", suggest);
  area.addEventListener("input", () => {
    clearTimeout(waiting);
    waiting = setTimeout(suggest, 250);
  });
}
