// The verdict of a run with its checks and alternatives, and the answers that it has compared.
import { make, withoutFlags } from "./dom.js";

const check = ({ mark, title, text, interval }) =>
  make(
    "li",
    { className: mark },
    make("span", { className: "mark", role: "img", "aria-label": mark, title: mark }),
    make(
      "div",
      {},
      make("b", { textContent: title }),
      make("p", { textContent: text }),
      make("small", { textContent: interval }),
    ),
  );

const bar = ({ name, share, value }) =>
  make(
    "li",
    {},
    make("span", { textContent: name }),
    make("span", { className: "track" }, make("span", { style: { width: `${100 * share}%` } })),
    make("b", { textContent: value }),
  );

/** The content of the verdict's card. showAnswers() opens the answers. */
export function verdictParts(
  { verdict: { headline }, view: { advice, checks = [], measure, bars = [] } = {}, worse },
  showAnswers,
) {
  const count = worse.task.length + worse.general.length;
  return [
    make("h2", { textContent: headline.replaceAll(" %", "\u00a0%") }),
    advice ? make("p", { className: "advice" }, make("b", { textContent: "Next" }), " ", withoutFlags(advice)) : "",
    make(
      "div",
      { className: "halves", hidden: !checks.length },
      make("div", {}, make("h3", { textContent: "Checks" }), make("ul", { className: "checks" }, ...checks.map(check))),
      make(
        "div",
        {},
        bars.length ? make("h3", { textContent: measure }) : "",
        make("ul", { className: "rivals" }, ...bars.map(bar)),
        count ? make("button", { textContent: "Read the answers that got worse", onclick: showAnswers }) : "",
      ),
    ),
  ];
}

function card({ prompt, expected, before, after }) {
  const part = ([name, textContent]) =>
    make(
      "div",
      { className: name },
      make("div", { className: "who", textContent: name }),
      make("div", { className: "text", dir: "auto", textContent }),
    );
  return make(
    "article",
    { className: "card answer" },
    ...Object.entries({ prompt, expected, before, after })
      .filter(([name, text]) => text || name === "after")
      .map(part),
  );
}

/** Headings with cards; empty if the run has compared no answers. */
export function comparedAnswers({ verdict, worse } = {}) {
  return Object.entries({
    "Answers that got worse": worse?.task,
    "Before and after": verdict?.answers,
    "General answers that were lost": worse?.general,
  })
    .filter(([, answers]) => answers?.length)
    .flatMap(([textContent, answers]) => [
      make("h2", { textContent }),
      make("div", { className: "answers" }, ...answers.map(card)),
    ]);
}
