// In the review of a bank statement, a row without an answer reads "As the group" only while its group has one.
{
  const { asGroup } = document.currentScript.dataset;
  for (const group of document.querySelectorAll("[name^=together-]")) {
    const options = group.closest("section").querySelectorAll("select[name^=answer-] > [value='']");
    const unanswered = options[0]?.text;
    const labelRows = () => {
      const isAnswered = group.type === "checkbox" ? group.checked : group.value;
      for (const option of options) option.text = isAnswered ? asGroup : unanswered;
    };
    group.addEventListener("change", labelRows);
    // By then the browser has also put back the answers of a page that was reached with "Back".
    window.addEventListener("pageshow", labelRows);
  }
}
