// The cards of the task review. An entry with the score 1 accepts the proposal. With 0 it rejects it, and its text can name the right answer.
import { make } from "./dom.js";

export function reviewQuestion({ correction, declined }) {
  return correction
    ? "Is this correction right?"
    : `${declined ? "The model declined this text" : "This class was rated bad"}. Which class is right?`;
}

/** What the review will do to the training data. */
export function reviewResult({ classes, proposal }, { scores: [score], text }) {
  const right = score === 1 ? proposal : text.trim();
  return score === null
    ? ""
    : !right
      ? "Rejected: not trained"
      : classes.length
        ? `Trained as ${right}`
        : score === 1
          ? "Accepted: trained"
          : "Your answer is trained";
}

/** @param decide gets the right answer: the proposal, another one, or an empty text */
export function reviewCards(
  { answers: [answer], review: { correction, proposal, declined, classes } },
  entry,
  { decide, edit },
) {
  const right = entry.scores[0] === 1 ? proposal : entry.scores[0] === 0 ? entry.text.trim() : undefined;
  const choice = (name, label, key, value) =>
    make(
      "button",
      { "data-name": name, "aria-pressed": String(right === value), onclick: () => decide(value) },
      `${label} `,
      key ? make("kbd", { "aria-hidden": "true", textContent: key }) : "",
    );
  const card = (title, text, ...more) =>
    make(
      "article",
      { className: "card answer review", "aria-label": title },
      make("div", { className: "head", textContent: title }),
      make("div", { className: "text", dir: "auto", textContent: text }),
      ...more,
    );
  const choices = [
    make(
      "div",
      { className: "rates", role: "group", "aria-label": "Review" },
      choice("accept", "Accept", "y", proposal),
      choice("reject", "Reject", "n", ""),
      make(
        "button",
        { "data-name": "other", onclick: edit },
        classes.length ? "Another class " : "Write the right answer ",
        make("kbd", { "aria-hidden": "true", textContent: "e" }),
      ),
    ),
    classes.length
      ? make(
          "div",
          { className: "rates", role: "group", "aria-label": "Classes" },
          ...classes.map((name, i) => choice(`class-${i}`, name, i < 9 && String(i + 1), name)),
        )
      : "",
  ];
  const title = declined ? "Guess of the model" : "Answer of the model";
  return correction
    ? [card(title, answer), card("Correction", correction, ...choices)]
    : [card(title, answer, ...choices)];
}
