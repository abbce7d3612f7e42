// Add a button that shows or hides the password while it is typed.
for (const field of document.querySelectorAll("input[data-show]")) {
  const button = document.createElement("button");
  const turn = (shown) => {
    field.type = shown ? "text" : "password";
    button.textContent = shown ? field.dataset.hide : field.dataset.show;
  };
  button.type = "button";
  button.className = "btn btn-link btn-sm px-0";
  button.setAttribute("aria-controls", field.id);
  button.addEventListener("click", () => turn(field.type === "password"));
  // Browsers offer to save a password only if its field is a password field.
  field.form.addEventListener("submit", () => turn(false));
  field.after(button);
  turn(false);
}
