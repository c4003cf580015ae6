// The state of the chat page. A reply keeps its author and the system message that it got.

const ROWS = "hone-rows";
const CHATS = "hone-chats";
const MOST_UNDOS = 20;

/** A turn in OpenAI's form, which Hone also reads as training data. */
function message({ role, content, images = [] }) {
  const parts = images.map((url) => ({ type: "image_url", image_url: { url } }));
  return { role, content: parts.length ? [...parts, ...(content ? [{ type: "text", text: content }] : [])] : content };
}

/** A failed reply without text is left out, with its question. */
const isLeftOut = (turns, index) => [turns[index], turns[index + 1]].some((turn) => turn?.failed && !turn.content);

function messages(turns, system) {
  const counted = turns.filter((_, index) => !isLeftOut(turns, index));
  return [...(system ? [{ role: "system", content: system }] : []), ...counted.map(message)];
}

const same = (one, other) => JSON.stringify(one) === JSON.stringify(other);
const withoutTokens = (value) =>
  JSON.stringify(value, (key, each) => (key === "tokens" && Array.isArray(each) ? undefined : each));

export class ChatState {
  /** Each has a model and turns. A turn has role, content and images; a reply also model, system, thoughts, tokens, cut and failed. */
  columns = [];
  controls = { system: "", temperature: "", tokens: "512", seed: "" };
  /** The message that is not sent yet. */
  question = "";
  /** The rows for which the browser has no room. */
  #unkept = [];
  /** Functions that take the last changes back. */
  #undos = [];
  /** This chat as the list had it when this tab last read or wrote it. */
  #listed;

  /**
   * @param shared the storage of all tabs
   * @param own that of this tab
   * @param say shows a sentence
   */
  constructor({ shared, own, key, models, say }) {
    Object.assign(this, { shared, own, key, models, say });
  }

  /** Continues this tab's chat, or begins one with these models. */
  open(wanted) {
    const kept = JSON.parse(this.own.getItem(this.key));
    this.#restore(kept ?? { columns: wanted.length ? wanted.map((model) => ({ model })) : [{}] });
    this.question = kept?.question ?? "";
    this.#listed = kept?.listed ?? this.#listed;
    if (kept?.deleted) {
      this.#deleted(kept.deleted);
    }
  }

  #restore({ id = `${Date.now()}-${Math.random()}`, controls, columns }) {
    this.id = id;
    this.controls = { ...this.controls, ...controls };
    this.columns = columns.map(({ model, turns = [] }) => ({
      model: this.models.includes(model) ? model : this.models[0],
      turns: turns.map((turn) => (turn.role === "assistant" ? { model, system: this.system, ...turn } : turn)),
    }));
    this.#listed = JSON.stringify(this.#chats().find((chat) => chat.id === id)?.columns);
  }

  #snapshot() {
    return structuredClone({ id: this.id, columns: this.columns, controls: this.controls });
  }

  get system() {
    return this.controls.system.trim();
  }

  #chats() {
    return JSON.parse(this.shared.getItem(CHATS)) ?? [];
  }

  get otherChats() {
    return this.#chats().filter((chat) => chat.id !== this.id);
  }

  get hasBegun() {
    return this.columns[0].turns.length > 0;
  }

  /** Stores the chat for a reload, and in the list. If another tab has continued it, it becomes a chat of its own. */
  keep() {
    const stored = JSON.stringify(this.#chats().find((chat) => chat.id === this.id)?.columns);
    const now = withoutTokens(this.columns);
    try {
      if (now !== this.#listed) {
        this.id = stored && stored !== this.#listed ? `${Date.now()}-${Math.random()}` : this.id;
        this.shared.setItem(CHATS, withoutTokens([...(this.hasBegun ? [this.#snapshot()] : []), ...this.otherChats]));
        this.#listed = now;
      }
    } catch {
      this.say("This browser has no room for this chat in its list: delete earlier chats.");
    }
    const all = {
      ...this.#snapshot(),
      question: this.question,
      listed: this.#listed,
      deleted: this.#undos.at(-1)?.chat,
    };
    for (const text of [JSON.stringify, withoutTokens]) {
      try {
        return this.own.setItem(this.key, text(all));
      } catch {
        // Without its probabilities, the chat may fit.
      }
    }
    this.say("This browser has no room to keep the conversation: a reload would lose it.");
  }

  get canUndo() {
    return this.#undos.length > 0;
  }

  undo() {
    this.#undos.pop()?.();
  }

  #undoable(action) {
    this.#undos = [...this.#undos.slice(1 - MOST_UNDOS), action];
  }

  /** Call it before a change that removes or replaces turns. What came after that change goes into the list. */
  #remember(also) {
    const before = this.#snapshot();
    this.#undoable(() => {
      also?.();
      const grew = this.id === before.id && this.columns[0].turns.length > before.columns[0].turns.length;
      this.keep();
      this.#restore(grew ? { ...before, id: undefined } : before);
    });
  }

  #deleted(chat) {
    this.#undoable(Object.assign(() => this.switchTo(chat), { chat }));
  }

  /** Shows another chat. This one stays in the list. */
  switchTo(chat = { columns: this.columns.map(({ model }) => ({ model })) }) {
    this.keep();
    this.#restore(chat);
  }

  deleteChat() {
    this.#deleted(this.#snapshot());
    this.columns = this.columns.map(({ model }) => ({ model, turns: [] }));
    this.switchTo();
  }

  compare(two) {
    const [first] = this.columns;
    if (two && this.columns.length === 1) {
      const model = this.models.find((name) => name !== first.model) ?? first.model;
      this.columns.push({ model, turns: structuredClone(first.turns) });
    } else if (!two && this.columns.length === 2) {
      this.#remember();
      this.columns.length = 1;
    }
  }

  send(images) {
    for (const { turns } of this.columns) {
      turns.push({ role: "user", content: this.question.trim(), images });
    }
    this.question = "";
  }

  askAgain(index, content) {
    this.#remember();
    for (const { turns } of this.columns) {
      turns.splice(index, turns.length, { ...turns[index], role: "user", content });
    }
  }

  rewrite(turn, content) {
    if (content !== turn.content) {
      this.#remember();
      Object.assign(turn, { content, tokens: [], cut: undefined, failed: undefined, edited: true });
    }
  }

  dropReply(column) {
    this.#remember();
    column.turns.pop();
  }

  /** Whether the column's model has written the last reply, which has not ended. */
  canContinue({ model, turns }) {
    const last = turns.at(-1);
    return Boolean(last?.cut && last.content) && last.model === model;
  }

  /** Adds a reply, or continues the last one. Returns it with the messages of its request. It is cut until it ends. */
  beginReply({ model, turns }) {
    const continues = turns.at(-1).role === "assistant";
    const turn = continues
      ? turns.at(-1)
      : { role: "assistant", content: "", thoughts: "", model, system: this.system };
    Object.assign(turn, { tokens: turn.tokens ?? [], cut: "stopped", failed: undefined });
    const sent = messages(turns, turn.system);
    turns.push(...(continues ? [] : [turn]));
    return { turn, continues, messages: sent };
  }

  /** The conversation up to a reply as a row; undefined if a reply in it has not ended. */
  conversation({ turns }, index) {
    const earlier = turns.slice(0, index + 1);
    const isWhole = earlier.every((turn, at) => isLeftOut(earlier, at) || !turn.cut);
    const turn = turns[index];
    return turn.role === "assistant" && turn.content && isWhole
      ? { messages: messages(earlier, turn.system) }
      : undefined;
  }

  /** The prompt of the last two replies; undefined unless they are different replies to one prompt. */
  get prompt() {
    const replies = this.columns.map(({ turns }) => turns.at(-1));
    if (replies.length < 2 || !replies.every((turn) => turn?.role === "assistant" && !turn.failed)) {
      return undefined;
    }
    const prompts = this.columns.map(({ turns }, side) => messages(turns.slice(0, -1), replies[side].system));
    return replies[0].content !== replies[1].content && same(...prompts) ? prompts[0] : undefined;
  }

  /** Saves the pair. Both columns go on from the better reply. */
  prefer(side) {
    const [chosen, rejected] = side ? this.columns.toReversed() : this.columns;
    const row = {
      prompt: this.prompt,
      chosen: [message(chosen.turns.at(-1))],
      rejected: [message(rejected.turns.at(-1))],
    };
    if (row.prompt) {
      const isNew = this.save(row);
      this.#remember(() => isNew && this.#drop(row));
      rejected.turns = structuredClone(chosen.turns);
    }
  }

  /** The saved rows of all tabs. */
  get rows() {
    return [...(JSON.parse(this.shared.getItem(ROWS)) ?? []), ...this.#unkept];
  }

  #keepRows(rows) {
    try {
      this.shared.setItem(ROWS, JSON.stringify(rows));
      this.#unkept = [];
      return true;
    } catch {
      this.#unkept = [];
      const kept = this.rows;
      this.#unkept = rows.filter((row) => !kept.some((each) => same(each, row)));
      return false;
    }
  }

  /** Returns whether the row is new. */
  save(row) {
    const isNew = !this.rows.some((each) => same(each, row));
    if (!isNew) {
      this.say("This row is saved already.");
    } else if (this.#keepRows([...this.rows, row])) {
      this.say(`Saved: ${row.chosen ? "a pair for hone dpo" : "a conversation for hone sft"}.`);
    } else {
      this.say("This browser has no room to keep the row: download the data before you leave this page.");
    }
    return isNew;
  }

  #drop(row) {
    this.#keepRows(this.rows.filter((each) => !same(each, row)));
  }

  remove(row) {
    this.#drop(row);
    this.#undoable(() => this.save(row));
  }
}
