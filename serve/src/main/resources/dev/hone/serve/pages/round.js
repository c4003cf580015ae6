// What the annotation page says about a round of ratings, and about the time between two rounds.
import { make } from "./dom.js";
import { stageList, timeLeft } from "./stages.js";

/** The title of a round, and its purpose. */
export function roundTitle({ compares, stage }) {
  const [, number] = stage.match(/^rate-(\d+)$/) ?? [];
  return compares
    ? ["Comparing models", "Your ratings decide which model is better. Their names are hidden."]
    : [`Rating answers for training${number ? `, round ${number}` : ""}`, "The model learns from your ratings."];
}

/** The name of the button that ends a round. */
export function finishLabel({ compares, complete }) {
  return complete ? "Finish" : `${compares ? "Decide" : "Train"} with the ratings so far`;
}

/** The progress of the run, or its result. */
export function betweenRounds({ job, result }) {
  const left = job && !result ? timeLeft(job) : "";
  const [title, ...lines] = result?.split(/\n|; (?!win rate)/) ?? [
    `Hone is working${left ? `: ${left}` : ""}`,
    "Keep this page open. The next answers or the result appear here.",
  ];
  return [
    make("h2", { textContent: title }),
    ...lines.map((textContent) => make("p", { className: "faint", textContent })),
    job ? stageList(job) : "",
  ];
}
