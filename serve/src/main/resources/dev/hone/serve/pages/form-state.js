// The state of the form that starts a run. The command's schema gives the fields, and its plan enables the start.

/** The settings that the board chooses. */
const OWN = new Set(["out", "output_dir", "resume", "resume_from_checkpoint", "overwrite", "overwrite_output_dir"]);

/** The settings in a command line. */
export function settingsOf(words) {
  const values = {};
  let key;
  for (const word of words) {
    const [, flag, given] = word.match(/^--([\w.-]+)(?:=(.*))?$/s) ?? [];
    if (flag) {
      key = flag.replace(/-(?!.*\.)/g, "_");
      values[key] = given === undefined ? [] : [given];
    } else {
      values[key]?.push(word);
    }
  }
  return Object.fromEntries(Object.entries(values).map(([name, list]) => [name, list.join(",") || "true"]));
}

export class FormState {
  method = "train";
  name = "";
  /** What was entered, also for other methods. Only the values of the shown fields count. */
  values = {};
  /** The user can type before the method's settings arrive. */
  schema = { properties: {}, usual: [], needed: [] };
  /** The server's answers for the present values: command, plan and failure. */
  checked = {};
  #added = {};
  #version = 0;
  #starting = false;

  /**
   * @param further returns the settings that the user has chosen outside the fields
   * @param changed is called after each answer of the server
   */
  constructor({ ask, further, changed }) {
    Object.assign(this, { ask, further, changed });
  }

  /** Replaces all entries by those of a run. */
  fill(method, values) {
    this.values = Object.fromEntries(Object.entries(values).filter(([key]) => !OWN.has(key)));
    this.#added = { [method]: Object.keys(this.values) };
  }

  /** Returns false if another method was chosen meanwhile. */
  async choose(method) {
    this.method = method;
    this.touch();
    const schema = await this.ask(`board/methods/${encodeURIComponent(method)}`);
    if (method === this.method) {
      this.schema = schema;
    }
    return method === this.method;
  }

  /** The schema of a setting. In a pipeline, the name of a stage can precede it. */
  property(key = "") {
    const { properties, stages } = this.schema;
    const name = stages ? key.replace(/^[\w-]+\./, "") : key;
    return Object.hasOwn(properties, name) && !OWN.has(name) ? properties[name] : undefined;
  }

  /** The settings that the user can add. */
  get offered() {
    return Object.keys(this.schema.properties).filter((key) => this.property(key) && !this.property(key).$ref);
  }

  get keys() {
    return [...new Set([...this.schema.usual, ...(this.#added[this.method] ?? [])])].filter((key) =>
      this.property(key),
    );
  }

  add(key) {
    this.#added[this.method] = [...(this.#added[this.method] ?? []), key];
  }

  get filled() {
    return Object.fromEntries(this.keys.filter((key) => this.values[key]).map((key) => [key, this.values[key]]));
  }

  /** Each entry of the schema's list needs a value for one of its settings. */
  get missing() {
    return this.schema.needed.filter((keys) => !keys.some((key) => this.filled[key])).map((keys) => keys.join(" or "));
  }

  get form() {
    return { method: this.method, name: this.name, settings: { ...this.filled, ...this.further() } };
  }

  get canStart() {
    return Boolean(this.checked.plan) && !this.checked.failure && !this.#starting;
  }

  /** Call it after each change. The answers to earlier checks no longer count. */
  touch() {
    this.#version++;
    this.checked = {};
  }

  /** @param prepare runs first, and can change the further settings */
  async check(prepare) {
    const version = this.#version;
    await prepare?.();
    for (const route of this.missing.length ? [] : ["command", "plan"]) {
      const answer =
        version === this.#version && (await this.ask(`board/${route}`, this.form).catch((failure) => ({ failure })));
      if (version !== this.#version) {
        return;
      }
      this.checked = { ...this.checked, ...answer };
      this.changed();
      if (answer.failure) {
        return;
      }
    }
  }

  /** Stores a file on the board. The field forgets its former file first, so that a refusal cannot start a run on that. */
  async upload(key, file) {
    this.values[key] = "";
    this.touch();
    this.changed();
    this.values[key] = (await this.ask(`board/data?name=${encodeURIComponent(file.name)}`, file)).file;
    this.touch();
  }

  /** Returns the name of the new run; undefined if the form cannot start. */
  async start() {
    if (!this.canStart) {
      return undefined;
    }
    this.#starting = true;
    this.changed();
    try {
      const { run } = await this.ask("board/start", this.form);
      this.touch();
      return run;
    } catch (failure) {
      this.checked = { ...this.checked, failure };
      return undefined;
    } finally {
      this.#starting = false;
      this.changed();
    }
  }
}
