// The first rows of the form's data, with a list of the columns for each role.
import { ask } from "./client.js";
import { make } from "./dom.js";

const asColumns = (roles) => ({
  columns: Object.entries(roles)
    .map(([role, column]) => `${role}=${column}`)
    .join(","),
});
/** Kinds of rows: the titles of their roles, and the settings that name the columns. */
const KINDS = {
  answers: {
    title: "a question and its answer",
    roles: { prompt: "Question", completion: "Answer" },
    settings: ({ prompt, completion }) => ({ prompt_field: prompt, completion_field: completion }),
  },
  classes: { title: "a text and its class", roles: { completion: "Text", label: "Class" }, settings: asColumns },
  pairs: {
    title: "a better and a worse answer",
    roles: { prompt: "Question", chosen: "Better answer", rejected: "Worse answer" },
    settings: asColumns,
  },
  texts: {
    title: "a text to learn from",
    roles: { text: "Text" },
    settings: ({ text }) => ({ dataset_text_field: text }),
  },
  prompts: {
    title: "a question for a reward",
    roles: { prompt: "Question" },
    settings: ({ prompt }) => ({ prompt_field: prompt }),
  },
};
export const COLUMN_KEYS = ["prompt_field", "completion_field", "dataset_text_field", "messages_field", "columns"];

/** The kinds of rows that a method takes, the usual one first. */
function kindsOf(method, properties) {
  if (method === "train") {
    return Object.keys(KINDS);
  }
  if (method === "reward-bins") {
    return ["classes"];
  }
  if (method === "annotate" || (properties.reward && method !== "rlhf")) {
    return ["prompts"];
  }
  return properties.pair_choice || method === "rlhf" ? ["pairs"] : ["answers", "texts"];
}

export class ColumnChoice {
  /** changed() is called after the user has chosen a column. */
  constructor(changed) {
    this.changed = changed;
    this.element = make("section", { className: "columns", "aria-label": "Rows of the data", hidden: true });
  }

  /** Shows the beginning of some data for a method. With named, the form's own fields name the columns. */
  async load(data, method, properties, named) {
    const signature = JSON.stringify([data, method, named]);
    if (signature === this.signature) {
      return;
    }
    this.signature = signature;
    this.preview = undefined;
    this.element.hidden = true;
    const { preview } = data ? await ask("board/preview", { data }).catch(() => ({})) : {}; // the form's check reports a mistake
    if (signature !== this.signature || !preview) {
      return;
    }
    this.preview = preview;
    this.kinds = named ? [] : kindsOf(method, properties);
    const fits = this.kinds.includes(preview.kind);
    this.given = false;
    this.guessed = !named && !preview.detected;
    this.choose(fits ? preview.kind : this.guessed ? this.kinds[0] : "");
  }

  choose(kind) {
    this.kind = kind;
    this.roles = Object.fromEntries(
      Object.keys(KINDS[kind]?.roles ?? {}).map((role) => [
        role,
        this.preview.roles[kind][role] ?? this.preview.columns.at(-1),
      ]),
    );
    this.draw();
  }

  /** The settings for the columns that the user has chosen or confirmed. Those that Hone knows by name need none. */
  settings() {
    return this.preview && this.given && this.kind ? KINDS[this.kind].settings(this.roles) : {};
  }

  list(title, options, value, pick) {
    const list = make(
      "select",
      {
        "aria-label": title,
        onchange: () => {
          this.given = true;
          pick(list.value);
          this.element.querySelector(`[aria-label="${title}"]`).focus();
          this.changed();
        },
      },
      ...options.map(([each, textContent]) => make("option", { value: each, textContent })),
    );
    list.value = value;
    return make("label", {}, title, list);
  }

  confirm() {
    this.given = true;
    this.draw();
    this.element.querySelector("select").focus();
    this.changed();
  }

  draw() {
    const { columns, rows, detected, kind: guess } = this.preview;
    const titles = KINDS[this.kind]?.roles ?? {};
    const kinds = [
      ...(detected && !this.kinds.includes(guess) ? [["", detected]] : []),
      ...this.kinds.map((kind) => [kind, KINDS[kind].title]),
    ];
    const role = (column) =>
      Object.keys(titles)
        .filter((each) => this.roles[each] === column)
        .map((each) => titles[each])
        .join(", ");
    const used = (column) => (role(column) || !this.kind ? "used" : "");
    const lists = Object.entries(titles).map(([each, title]) =>
      this.list(
        title,
        columns.map((column) => [column, column]),
        this.roles[each],
        (column) => {
          this.roles[each] = column;
          this.draw();
        },
      ),
    );
    this.element.hidden = false;
    this.element.replaceChildren(
      make(
        "div",
        { className: "scroll", tabIndex: 0, role: "group", "aria-label": "First rows" },
        make(
          "table",
          {},
          make(
            "thead",
            {},
            make(
              "tr",
              {},
              ...columns.map((column) =>
                make(
                  "th",
                  { scope: "col", className: used(column) },
                  column,
                  role(column) ? make("span", { textContent: role(column) }) : "",
                ),
              ),
            ),
          ),
          make(
            "tbody",
            {},
            ...rows.map((cells) =>
              make(
                "tr",
                {},
                ...cells.map((textContent, i) => make("td", { dir: "auto", className: used(columns[i]), textContent })),
              ),
            ),
          ),
        ),
      ),
      make(
        "div",
        { className: "roles", hidden: !this.kinds.length },
        this.list("Each row has", kinds, this.kind, (kind) => this.choose(kind)),
        ...lists,
        this.guessed && !this.given
          ? make("button", { type: "button", textContent: "Use these columns", onclick: () => this.confirm() })
          : "",
      ),
    );
  }
}
