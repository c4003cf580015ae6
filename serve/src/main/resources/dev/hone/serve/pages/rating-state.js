// The state of the annotation page. What a rater enters stays in the browser until the server has stored it.
import { newId } from "./client.js";

const SCORED = ["yes_no", "scale", "review"];

export class RatingState {
  /** The task, as the server describes it. */
  about;
  /** The server's last answer: a record, or the reason why there is none. */
  record;
  /** What the rater has entered for the record. */
  entry;
  status = {};
  queue = "";
  /** Whether a complete entry is submitted at once. */
  auto = false;
  /** While a request runs, the entry cannot change. */
  busy = false;
  /** Trouble stays until a request succeeds, and a refusal until the next action. */
  notes = { trouble: "", refusal: "", server: "" };

  /**
   * @param keys the names in the storage: of the unsent judgements, of the entries, and of the refused texts
   * @param wait resolves when a failed request may be repeated
   * @param changed gets the part to draw again: record, entry, status or notes
   */
  constructor({ ask, storage, keys, wait, changed }) {
    Object.assign(this, { ask, storage, keys, wait, changed });
  }

  get writes() {
    return ["write", "tree"].includes(this.about.task);
  }

  get ranks() {
    return this.about.task === "rank";
  }

  get reviews() {
    return this.about.task === "review";
  }

  /** Whether a rater can add a better answer. A comparison trains nothing. */
  get improves() {
    return this.ranks && !this.record.round?.compares;
  }

  /** Whether the field has only a copy of a shown answer, or nothing. */
  get isUnwritten() {
    return !this.entry.text || this.record.answers.includes(this.entry.text);
  }

  /** A written answer without a ranking says only that it is better than the others. */
  get isOnlyWritten() {
    const { bad, groups, text } = this.entry;
    return (
      this.improves && !bad && !groups.length && Boolean(text.trim()) && !this.record.answers.includes(text.trim())
    );
  }

  get isComplete() {
    const { bad, joined, text, scores } = this.entry;
    if (this.ranks) {
      return bad || this.isOnlyWritten || (!joined && !this.#unplaced().length);
    }
    return this.writes ? Boolean(text.trim()) : !scores.includes(null);
  }

  /** The texts of the entries that the server has refused. */
  get refused() {
    return this.#stored(this.keys.refused) ?? [];
  }

  dismiss(text) {
    this.#store(
      this.keys.refused,
      this.refused.filter((each) => each !== text),
    );
    this.changed("notes");
  }

  note(kind, text = "") {
    if (this.notes[kind] !== text) {
      this.notes[kind] = text;
      this.changed("notes");
    }
  }

  #stored(key) {
    return JSON.parse(this.storage.getItem(key));
  }

  #store(key, value) {
    try {
      this.storage.setItem(key, JSON.stringify(value));
    } catch {
      this.note("trouble", "This browser cannot keep your entries: do not reload the page before you submit.");
    }
  }

  #entryKey({ annotator, item }) {
    return `${this.keys.entry}${annotator}-${item}`;
  }

  #unplaced() {
    return this.record.answers.map((_, i) => i).filter((i) => !this.entry.groups.flat().includes(i));
  }

  /** Changes the entry and keeps it. */
  #change(action) {
    if (this.busy || !this.entry) {
      return;
    }
    action(this.entry);
    this.#store(this.#entryKey(this.record), this.entry);
    this.changed("entry");
    if (this.auto && this.isComplete && !this.entry.writing) {
      this.send("done");
    }
  }

  /** A copy of the best answer in the field follows the ranking. */
  #rank(action) {
    this.#change((entry) => {
      action(entry);
      if (entry.text && this.isUnwritten && entry.groups.length) {
        entry.text = this.record.answers[entry.groups[0][0]];
      }
    });
  }

  /** Places an answer after the others, or takes it and all later ones back. The last one needs no choice. */
  choose(place) {
    this.#rank((entry) => {
      const at = entry.groups.findIndex((group) => group.includes(place));
      if (this.record.answers.length === 2) {
        entry.groups = at === 0 && entry.groups.length === 2 ? [] : [[place], [1 - place]];
      } else if (at >= 0) {
        entry.groups.length = at;
      } else {
        entry.groups.push([...(entry.joined ? entry.groups.pop() : []), place]);
        entry.groups.push(...[this.#unplaced()].filter((left) => left.length === 1));
      }
      Object.assign(entry, { bad: false, joined: false });
    });
  }

  /** The next answer is as good as the last one. Before the first choice, or with one answer left, all of these are equal. */
  equal() {
    this.#rank((entry) => {
      const left = this.#unplaced();
      entry.bad = false;
      if (!entry.groups.length) {
        entry.groups = [left];
      } else if (!left.length && entry.groups.length > 1) {
        entry.groups.push(entry.groups.splice(-2).flat());
      } else {
        entry.joined = !entry.joined && left.length > 0;
      }
    });
  }

  allBad() {
    this.#rank((entry) => Object.assign(entry, { bad: !entry.bad, groups: [], joined: false }));
  }

  back() {
    this.#rank((entry) => {
      const last = entry.groups.pop();
      entry.groups.push(...(last?.length > 1 ? [last.slice(0, -1)] : []));
      Object.assign(entry, { bad: false, joined: false });
    });
  }

  rate(place, value) {
    this.#change((entry) => {
      const { length } = entry.scores;
      entry.scores[place] = value;
      entry.current =
        entry.scores.map((_, i) => (place + 1 + i) % length).find((i) => entry.scores[i] === null) ?? place;
    });
  }

  /** Selects the answer that the keys rate. */
  point(place) {
    this.entry.current = (place + this.record.answers.length) % this.record.answers.length;
    this.changed("entry");
  }

  /** Sets the right answer of a review; an empty one rejects the correction. */
  decide(right) {
    const accepts = Boolean(right) && right === this.record.review.proposal;
    this.#change((entry) =>
      Object.assign(entry, { scores: [Number(accepts)], text: accepts ? "" : right, writing: false }),
    );
  }

  write(text) {
    this.#change((entry) => Object.assign(entry, { text, writing: true }, this.reviews ? { scores: [0] } : {}));
  }

  /** Copies a shown answer into the field, unless that would replace the rater's own words. */
  beginWith(answer) {
    if (this.isUnwritten) {
      this.write(answer);
    }
  }

  /** Opens the field, with the best answer. */
  edit() {
    this.#change((entry) => {
      entry.writing = true;
      entry.text ||= this.record.answers[entry.groups[0]?.[0]] ?? "";
    });
  }

  /** Shows a record with what was entered for it, or the reason why there is none. */
  show(next) {
    if (next.item && next.annotator !== this.annotator) {
      // The name has changed meanwhile, and each name has its own order.
      this.record = this.entry = undefined;
      setTimeout(() => this.load());
      return;
    }
    this.record = next;
    this.entry = next.item ? this.#entered(next) : undefined;
    this.changed("record");
    if (!next.item) {
      this.#progress(next.status);
    }
  }

  #entered(record) {
    const { groups = [], all_bad: bad = false, text = "", scores = [] } = record.judgement ?? {};
    const entry = {
      ...{
        groups,
        bad,
        text,
        joined: false,
        current: 0,
        scores: scores.length ? scores : record.answers.map(() => null),
      },
      ...this.#stored(this.#entryKey(record)),
      since: Date.now(),
    };
    const isChoice = this.reviews && (entry.scores[0] === 1 || record.review.classes.includes(entry.text));
    return { ...entry, writing: this.writes || (Boolean(entry.text) && !isChoice) };
  }

  /** Sends a request until the server answers, also after a restart. Only a request that it refuses fails. */
  async insist(path, body, kept = "") {
    for (;;) {
      try {
        const answer = await this.ask(path, body?.());
        this.note("trouble");
        return answer;
      } catch (failure) {
        if (!failure.passes) {
          throw failure;
        }
        const ended = this.status.between_rounds && !failure.status;
        const cause = ended ? "The server does not answer: the run has ended or was interrupted." : failure.message;
        this.note("trouble", `${cause} ${kept}The page then goes on by itself.`);
        await this.wait();
      }
    }
  }

  /** Runs one request at a time, and shows what went wrong. */
  async alone(work) {
    if (this.busy) {
      return;
    }
    this.busy = true;
    this.note("refusal");
    this.changed("entry");
    try {
      await work();
    } catch (failure) {
      this.note("refusal", failure.message);
    }
    this.busy = false;
    this.changed("entry");
    await this.refresh();
  }

  next(queue) {
    return this.insist("annotate/next", () => ({ annotator: this.annotator, queue: queue ?? this.queue }));
  }

  load(queue) {
    return this.alone(async () => this.show(await this.next(queue)));
  }

  async send(state) {
    if (this.busy || !this.entry || (state === "done" && !this.isComplete)) {
      return;
    }
    const { annotator, item, replaces, answers } = this.record;
    const { groups, bad, text, scores, since } = this.entry;
    const judgement = {
      ...{ id: newId(), annotator, item, state, replaces, text, all_bad: bad, queue: this.queue },
      groups: state === "done" && this.isOnlyWritten ? [answers.map((_, i) => i)] : groups,
      scores: SCORED.includes(this.about.task) ? scores : [],
      seconds: (Date.now() - since) / 1000,
    };
    const key = `${this.keys.unsent}-${judgement.id}`;
    this.#store(key, judgement);
    await this.alone(async () => {
      try {
        this.show(await this.#deliver(key, judgement));
      } catch (failure) {
        // The record has gone, or somebody has rated it.
        if ([404, 409].includes(failure.status)) {
          this.show(await this.next());
        }
        throw failure;
      }
    });
  }

  /** Sends a judgement until the server has stored it. It has an id, so it counts once, even if two windows send it. */
  async #deliver(key, judgement) {
    try {
      const answer = await this.insist("annotate/judge", () => judgement, "This record is kept in the browser. ");
      this.storage.removeItem(this.#entryKey(judgement));
      this.note("refusal", answer.notice ?? this.notes.refusal);
      return answer;
    } catch (failure) {
      if ([404, 409].includes(failure.status)) {
        this.#store(this.keys.refused, [...new Set([...this.refused, judgement.text])].filter(Boolean));
        this.storage.removeItem(this.#entryKey(judgement));
      }
      throw failure;
    } finally {
      this.storage.removeItem(key);
    }
  }

  undo() {
    const body = { annotator: this.annotator, id: newId() };
    return this.alone(async () => this.show(await this.insist("annotate/undo", () => body)));
  }

  /** Sends what a closed or reloaded page could not send any more, and then shows a record. */
  begin(annotator) {
    this.annotator = annotator;
    return this.alone(async () => {
      for (const key of Object.keys(this.storage).filter((each) => each.startsWith(this.keys.unsent))) {
        const judgement = this.#stored(key);
        if (judgement) {
          await this.#deliver(key, judgement).catch((failure) => this.note("refusal", failure.message));
        }
      }
      this.show(await this.next());
    });
  }

  async latest() {
    return (await this.ask(`annotate/latest?annotator=${encodeURIComponent(this.annotator)}`)).latest;
  }

  /** Opens an earlier record as it is stored now. */
  reopen(item) {
    return this.alone(async () =>
      this.show((await this.latest()).find((each) => each.item === item) ?? (await this.next())),
    );
  }

  /** Asks for a record while none is shown. After the result, the server may end, and come back for another round. */
  async poll() {
    const shown = this.record;
    if (shown?.item || this.busy) {
      return;
    }
    if (this.status.result) {
      await this.refresh();
    }
    const found = !this.status.result && (await this.next().catch((failure) => this.note("trouble", failure.message)));
    if (found && this.record === shown && !this.busy) {
      this.show(found);
      await this.refresh();
    }
  }

  /** Gets the progress. Another rater may have ended the round. */
  async refresh() {
    const now = await this.ask(`annotate/status?annotator=${encodeURIComponent(this.annotator)}`).catch(
      () => undefined,
    );
    if (!now) {
      return;
    }
    this.#progress(now);
    if (!this.entry || this.record.round?.id === now.round?.id) {
      return;
    }
    if (this.entry.text || this.entry.bad || this.entry.groups.length) {
      this.note("server", "This round is not open now. Submit your rating to store it.");
    } else {
      await this.load();
    }
  }

  #progress(now) {
    const same = JSON.stringify(this.status) === JSON.stringify(now);
    if (this.status.round?.id !== now.round?.id) {
      this.queue = "";
    }
    this.status = now;
    this.note("server", now.news ?? "");
    if (!same) {
      this.changed("status");
    }
  }
}
