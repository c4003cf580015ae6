// The states of the pages, without a browser: node --test serve/src/test/js/state.test.mjs
import assert from "node:assert/strict";
import { test } from "node:test";
import { ChatState } from "../../main/resources/dev/hone/serve/pages/chat-state.js";
import { ask, Failure, login } from "../../main/resources/dev/hone/serve/pages/client.js";
import { FormState, settingsOf } from "../../main/resources/dev/hone/serve/pages/form-state.js";
import { RatingState } from "../../main/resources/dev/hone/serve/pages/rating-state.js";

const storage = () =>
  Object.create({
    getItem(key) {
      return this[key] ?? null;
    },
    setItem(key, value) {
      this[key] = value;
    },
    removeItem(key) {
      delete this[key];
    },
  });

function rating(task, server = async () => ({})) {
  const keys = { unsent: "unsent", entry: "entry", refused: "refused" };
  const state = new RatingState({ ask: server, storage: storage(), keys, wait: async () => {}, changed: () => {} });
  Object.assign(state, { about: { task }, annotator: "Ada" });
  state.show({ item: "1", annotator: "Ada", answers: ["a", "b"] });
  return state;
}

const chat = (shared = storage(), own = storage(), models = ["one", "two"]) => {
  const state = new ChatState({ shared, own, key: "chat", models, say: () => {} });
  state.open([]);
  return state;
};

function converse(state, question, ending = { content: `to ${question}`, cut: undefined }) {
  state.question = question;
  state.send([]);
  const { turn, messages } = state.beginReply(state.columns[0]);
  Object.assign(turn, ending);
  state.keep();
  return messages.map(({ content }) => content);
}

test("each failure is a sentence, and an ended login is announced", async (context) => {
  const told = [];
  login.ended = (ended) => told.push(ended);
  for (const [answer, sentence, passes] of [
    [() => Promise.reject(new TypeError("Failed to fetch")), /^The server does not answer\./, true],
    [async () => Response.json({ error: { message: "Bearer KEY" } }, { status: 401 }), /new login\.$/, true],
    [async () => new Response("<html>", { status: 502 }), /^A proxy answers with status 502/, true],
    [async () => Response.json({ error: { message: "Too long." } }, { status: 400 }), /^Too long\.$/, false],
  ]) {
    context.mock.method(globalThis, "fetch", answer);
    await assert.rejects(ask("route"), { message: sentence, passes });
  }
  assert.deepEqual(told, [true]);
});

test("a copied answer follows the ranking, and written words stay", () => {
  const state = rating("rank");
  state.choose(0);
  state.edit();
  state.choose(1);
  assert.equal(state.entry.text, "b");
  state.write("mine");
  state.choose(0);
  state.beginWith("a");
  assert.equal(state.entry.text, "mine");
});

test("a refused or late rating is announced, and keeps its text", async () => {
  const idle = { status: {} };
  const refused = rating("write", async (path) => {
    if (path.endsWith("judge")) {
      throw new Failure("The record has gone.", { status: 404 });
    }
    return idle;
  });
  refused.write("mine");
  await refused.send("done");
  assert.deepEqual([refused.notes.refusal, refused.refused], ["The record has gone.", ["mine"]]);

  const late = rating("rank", async () => ({ ...idle, notice: "Too late." }));
  late.choose(0);
  await late.send("done");
  assert.equal(late.notes.refusal, "Too late.");
});

test("a filter ends with its round", () => {
  const state = rating("rank");
  state.show({ status: { round: { id: "1" } } });
  state.queue = "skipped";
  state.show({ status: { round: { id: "2" } } });
  assert.equal(state.queue, "");
});

test("a broken reply stays, and one without text is left out with its question", () => {
  const state = chat();
  converse(state, "first", { content: "half", failed: "cut" });
  converse(state, "second", { failed: "cut" });
  assert.deepEqual(converse(state, "third"), ["first", "half", "third"]);
  assert.equal(state.columns[0].turns.length, 6);
});

test("a reply keeps its author when the server has other models", () => {
  const own = storage();
  converse(chat(storage(), own), "first");
  const [{ model, turns }] = chat(storage(), own, ["other"]).columns;
  assert.deepEqual([model, turns[1].model], ["other", "one"]);
});

test("two tabs that continue one chat keep both", () => {
  const shared = storage();
  const [first, second] = [chat(shared), chat(shared)];
  converse(first, "start");
  second.switchTo(second.otherChats[0]);
  converse(first, "left");
  converse(second, "right");
  const ends = chat(shared).otherChats.map(({ columns }) => columns[0].turns.at(-1).content);
  assert.deepEqual(ends.toSorted(), ["to left", "to right"]);
});

test("a removed row comes back", () => {
  const state = chat();
  state.save({ messages: [] });
  state.remove({ messages: [] });
  assert.equal(state.rows.length, 0);
  state.undo();
  assert.equal(state.rows.length, 1);
});

test("another method gets no hidden value, and only a plan enables the start", async () => {
  const schemas = {
    sft: { properties: { data: {}, seed: {} }, usual: ["data"], needed: [["data"]] },
    rlhf: { properties: { prompts: {}, seed: {} }, usual: ["prompts"], needed: [["prompts"]], stages: true },
  };
  const server = async (path) => schemas[path.split("/")[2]] ?? { [path.split("/")[1]]: [] };
  const form = new FormState({ ask: server, further: () => ({}), changed: () => {} });
  form.fill("sft", settingsOf(["--data", "a", "b", "--seed=3", "--out", "x"]));
  await form.choose("sft");
  assert.deepEqual(form.filled, { data: "a,b", seed: "3" });
  await form.choose("rlhf");
  await form.check();
  assert.deepEqual([form.filled, form.missing, form.canStart], [{}, ["prompts"], false]);
  form.values.prompts = "c";
  await form.check();
  assert.ok(form.canStart);
});
