// The board's view of a recorder's folder: the share of good ratings for each version, and whether versions differ.
import { ask } from "./client.js";
import { make } from "./dom.js";

const percent = (share) => `${100 * share}%`;

function warnings(texts) {
  return texts.length
    ? make(
        "div",
        { className: "warnings" },
        make("b", { textContent: "Warnings" }),
        make("ul", {}, ...texts.map((textContent) => make("li", { textContent }))),
      )
    : "";
}

/** The share and its interval, on a line from 0 to 100 %. */
function range({ good, bad, interval: { low, high } }) {
  return make(
    "div",
    { className: "range", "aria-hidden": "true" },
    ...(good + bad
      ? [
          make("span", { style: { left: percent(low), width: percent(high - low) } }),
          make("i", { style: { left: percent(good / (good + bad)) } }),
        ]
      : []),
  );
}

function table(versions) {
  const columns = Object.keys(versions[0].cells).slice(1);
  const row = (version) =>
    make(
      "tr",
      {},
      make(
        "th",
        { scope: "row" },
        make("b", { textContent: version.version }),
        make("small", { textContent: version.location }),
      ),
      ...columns.map((column) =>
        make("td", { textContent: version.cells[column] }, ...(column.endsWith("interval") ? [range(version)] : [])),
      ),
    );
  return make(
    "div",
    { className: "card scroll", tabIndex: 0 },
    make(
      "table",
      {},
      make(
        "thead",
        {},
        make("tr", {}, ...["version", ...columns].map((textContent) => make("th", { scope: "col", textContent }))),
      ),
      make("tbody", {}, ...versions.map(row)),
    ),
  );
}

function model({ name, versions, comparisons, notes }) {
  const verdicts = comparisons
    .toReversed()
    .flatMap((each) => [
      make("p", { className: `card verdict ${each.outcome.toLowerCase()}`, textContent: each.headline }),
      warnings(each.warnings),
    ]);
  return make(
    "section",
    {},
    make("h2", { textContent: name || "Model without a name" }),
    ...verdicts,
    table(versions),
    ...notes.map((textContent) => make("p", { className: "faint", textContent })),
  );
}

/** Reads a folder and shows it in an element. Without a name, it is the first one that the board finds. */
export async function showRatings(root, name) {
  const status = root.querySelector("[role=status]") ?? make("span", { className: "faint", role: "status" });
  if (!status.isConnected) {
    root.replaceChildren(status);
  }
  status.textContent = "Reading the feedback …";
  const request = ask(`board/ratings${name ? `?${new URLSearchParams({ folder: name })}` : ""}`);
  showRatings.latest = request;
  const { folders, folder, ratings, failure } = await request.catch((error) => ({ failure: error }));
  if (request !== showRatings.latest) {
    return;
  }
  status.textContent = failure?.message ?? "";
  if (failure) {
    return;
  }
  if (!folder) {
    root.replaceChildren(
      make("p", {
        className: "empty",
        textContent:
          "The board finds no folder of a recorder. Start it in the folder of your service, or name that folder with --files.",
      }),
    );
    return;
  }
  const focused = document.activeElement?.id;
  const select = make(
    "select",
    { id: "recorder", onchange: () => showRatings(root, select.value) },
    ...folders.map((each) => make("option", { value: each, textContent: each, selected: each === folder })),
  );
  root.replaceChildren(
    make(
      "div",
      { className: "bar" },
      make("label", {}, "Folder", select),
      make("button", { id: "reread", textContent: "Read again", onclick: () => showRatings(root, folder) }),
      status,
    ),
    warnings(ratings.warnings),
    ...ratings.models.map(model),
    make("p", {
      className: "faint",
      textContent: ratings.models.length
        ? "The intervals stay valid however often you look."
        : "The recorder has no replies yet.",
    }),
  );
  if (focused) {
    document.getElementById(focused)?.focus();
  }
}
