// Check the size of a form's files before they are sent. The web server would reject too large a request, and what
// was typed would be lost.
for (const input of document.querySelectorAll("input[data-bytes-max]")) {
  input.form.addEventListener("submit", (event) => {
    const chosen = [...input.form.querySelectorAll("input[type=file]")].flatMap(({ files }) => [...files]);
    const isTooMuch = input.files.length && chosen.reduce((sum, { size }) => sum + size, 0) > input.dataset.bytesMax;
    input.setCustomValidity(isTooMuch ? input.dataset.tooMuch : "");
    if (!input.reportValidity()) event.preventDefault();
  });
}
