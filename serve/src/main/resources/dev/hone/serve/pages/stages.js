// The stages of a pipeline with their progress, for the board and the rating page.
import { make } from "./dom.js";

const TITLES = {
  rate: "Collect ratings",
  sft: "Learn good answers",
  imitate: "Learn written answers",
  reward: "Train the reward model",
  gate: "Check the reward model",
  grpo: "Reinforcement learning",
  ppo: "Reinforcement learning",
  dpo: "Learn the preferences",
  compare: "Compare the models",
};
const STATES = { pending: "", waiting: "waits for ratings" };

function duration(seconds) {
  const [unit, size] = seconds < 90 ? ["s", 1] : seconds < 5400 ? ["min", 60] : ["h", 3600];
  return `${Math.max(1, Number((seconds / size).toFixed(unit === "h" ? 1 : 0)))} ${unit}`;
}

export const timeLeft = (job) => (job.seconds_left > 0 ? `about ${duration(job.seconds_left)} of computing left` : "");

/** The current stage, such as "stage 2 of 5: sft". */
export function position({ stages }) {
  const index = stages.findIndex(({ state }) => state !== "done" && state !== "skipped");
  return index < 0 ? "" : `stage ${index + 1} of ${stages.length}: ${stages[index].name}`;
}

/** label(name) returns the element that names a stage. */
export function stageList(job, label = (name) => name) {
  const stage = ({ name, state, share, seconds }) =>
    make(
      "li",
      { className: state },
      make("b", {}, label(name)),
      make("span", { textContent: TITLES[name.replace(/-\d+$/, "")] ?? "" }),
      make("span", {
        className: "faint",
        textContent: state === "done" && seconds ? `done in ${duration(seconds)}` : (STATES[state] ?? state),
      }),
      state === "running" && share >= 0 ? make("progress", { value: share, "aria-label": `Progress of ${name}` }) : "",
    );
  return make("ol", { className: "stages", "aria-label": "Stages" }, ...job.stages.map(stage));
}
