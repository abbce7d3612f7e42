// The aids of the post form at the desk, and of the form for proposing a post. Both also work without this script.

// Move an event's end with its start, keeping the duration (two hours by default). An end that the user has typed
// is left alone, also when the form was refused and is shown again.
const start = document.getElementById("id_starts_at");
const end = document.getElementById("id_ends_at");
const duration = end?.valueAsNumber - start?.valueAsNumber || 2 * 3600_000;
let isEndTyped = Boolean(end?.value && document.querySelector(".errorlist, .error-summary"));
end?.addEventListener("input", () => {
  isEndTyped = Boolean(end.value) || end.validity.badInput;
});
start?.addEventListener("change", () => {
  if (start.value && !isEndTyped) end.valueAsNumber = start.valueAsNumber + duration;
});
