// Show the buttons that copy a text area. If the browser refuses, the text stays selected, to be copied by hand.
for (const button of document.querySelectorAll("[data-copies]")) {
  const area = document.getElementById(button.dataset.copies);
  button.hidden = !navigator.clipboard;
  button.addEventListener("click", async () => {
    area.select();
    await navigator.clipboard.writeText(area.value);
    button.textContent = button.dataset.done;
  });
}
