// The chat page. Text of people and models is only ever set as text, never as HTML.
import { Board } from '/pages/board.js';
import { ask, make } from '/pages/dom.js';

const $ = id => document.getElementById(id);
const KEPT = 'hone-rows';
let models = [];
let columns = [];
let running = [];
let rows = JSON.parse(localStorage.getItem(KEPT) ?? '[]');

function status(text) { $('status').textContent = text; }

/** A model and its conversation: turns have role, content, thoughts, tokens and perhaps failed. */
class Column {
  constructor(model, turns = []) {
    this.turns = turns;
    this.choice = make('select', { 'aria-label': 'Model' }, ...models.map(name => make('option', { textContent: name, value: name })));
    this.choice.value = model;
    this.list = make('div', { className: 'turns', role: 'group', 'aria-label': 'Conversation', tabIndex: 0 });
    this.element = make('section', { className: 'column' }, this.choice, this.list);
    this.show();
  }

  show() {
    this.list.replaceChildren(...this.turns.map((turn, index) => this.shown(turn, index)));
    this.list.scrollTop = this.list.scrollHeight;
  }

  shown(turn, index) {
    const user = turn.role === 'user';
    const who = make('div', { className: 'who' }, make('span', { textContent: user ? 'You' : 'Model' }));
    const words = make('div', { className: 'words', dir: 'auto' });
    if (!running.length) {
      who.append(make('button', { textContent: 'Edit', onclick: () => this.edit(turn, index, words) }));
      if (!user && index === this.turns.length - 1) {
        who.append(make('button', { textContent: 'Regenerate', onclick: () => { this.turns.pop(); answer([this]); } }));
      }
      if (!user && turn.content && !turn.failed) {
        who.append(make('button', { textContent: 'Save as data', onclick: () => save({ messages: this.messages(index + 1) }) }));
      }
    }
    const element = make('article', { className: 'turn ' + turn.role, 'aria-label': user ? 'Your message' : 'Reply' }, who);
    if (turn.thoughts) { element.append(make('div', { className: 'thoughts', dir: 'auto', textContent: turn.thoughts })); }
    turn.words = words;
    words.append(...this.text(turn));
    element.append(words);
    if (turn.failed) { element.append(make('div', { className: 'failed', textContent: turn.failed })); }
    return element;
  }

  text(turn) {
    if (!$('probabilities').checked || !turn.tokens?.length) { return [turn.content]; }
    return turn.tokens.map(token => make('span', { className: 'token p' + level(token.logprob), textContent: token.token,
      title: [token, ...token.top_logprobs.filter(other => other.token !== token.token)]
        .map(each => (100 * Math.exp(each.logprob)).toFixed(1) + ' %  ' + JSON.stringify(each.token)).join('\n') }));
  }

  /** Changes a turn. A changed question is asked again, a changed reply stays as it is written. */
  edit(turn, index, words) {
    const field = make('textarea', { value: turn.content, dir: 'auto', rows: Math.min(12, turn.content.split('\n').length + 1), 'aria-label': 'Changed text' });
    const done = () => {
      const text = field.value;
      if (turn.role === 'user') {
        columns.forEach(column => {
          column.turns.length = Math.min(column.turns.length, index);
          column.turns.push({ role: 'user', content: text });
        });
        answer(columns);
      } else {
        Object.assign(turn, { content: text, tokens: [] });
        this.shownAgain(index);
      }
    };
    words.replaceChildren(field, make('button', { textContent: turn.role === 'user' ? 'Ask again' : 'Keep', onclick: done }),
      make('button', { textContent: 'Cancel', onclick: () => this.shownAgain(index) }));
    field.focus();
  }

  /** After an edit the focus returns to the turn. */
  shownAgain(index) {
    this.show();
    this.list.children[index].querySelector('button')?.focus();
  }

  messages(length = this.turns.length) {
    const system = $('system').value.trim();
    return [...(system ? [{ role: 'system', content: system }] : []),
      ...this.turns.slice(0, length).map(({ role, content }) => ({ role, content }))];
  }
}

/** 0 for improbable tokens, 4 for near certain ones. */
function level(logprob) { return [0.05, 0.25, 0.6, 0.9].filter(limit => Math.exp(logprob) >= limit).length; }

function save(row) {
  rows.push(row);
  localStorage.setItem(KEPT, JSON.stringify(rows));
  show();
  status('Saved: ' + (row.chosen ? 'a pair for hone dpo' : 'a conversation for hone sft') + '.');
}

/** Rows of both kinds have files of their own, since a training reads one kind. */
function download() {
  for (const [name, kind] of [['conversations.jsonl', row => row.messages], ['pairs.jsonl', row => row.chosen]]) {
    const own = rows.filter(kind);
    if (!own.length) { continue; }
    const file = URL.createObjectURL(new Blob([own.map(row => JSON.stringify(row) + '\n').join('')], { type: 'application/jsonl' }));
    make('a', { href: file, download: name }).click();
    setTimeout(() => URL.revokeObjectURL(file), 60000);
  }
}

/** Shows what can be done now. */
function show() {
  const busy = running.length > 0;
  $('send').hidden = busy;
  $('stop').hidden = !busy;
  $('download').disabled = !rows.length;
  $('download').textContent = rows.length ? `Download data (${rows.length})` : 'Download data';
  const replies = columns.map(column => column.turns.at(-1));
  // a pair has one prompt: both replies must follow the same turns
  const prompts = columns.map(column => JSON.stringify(column.messages(column.turns.length - 1)));
  $('verdict').hidden = busy || columns.length < 2 || !replies.every(turn => turn?.role === 'assistant' && !turn.failed)
    || replies[0].content === replies[1].content || prompts[0] !== prompts[1];
}

function prefer(better) {
  const chosen = columns[better];
  const rejected = columns[1 - better];
  const row = { prompt: chosen.messages(chosen.turns.length - 1), chosen: [chosen.messages().at(-1)], rejected: [rejected.messages().at(-1)] };
  rejected.turns = chosen.turns.map(turn => ({ ...turn })); // both go on from the better reply
  rejected.show();
  save(row);
  $('question').focus();
}

async function answer(which) {
  if (running.length) { return; }
  const start = performance.now();
  running = which.map(() => new AbortController());
  status('');
  show();
  columns.forEach(column => column.show());
  const counts = await Promise.all(which.map((column, i) => reply(column, running[i])));
  running = [];
  columns.forEach(column => column.show());
  show();
  const seconds = (performance.now() - start) / 1000;
  status(which.some(column => column.turns.at(-1).failed) ? 'The reply failed. The reason is in the conversation.'
    : `${counts.join(' + ')} tokens in ${seconds.toFixed(1)} s`);
  $('question').focus();
}

/** Streams one reply into a column; gives the number of its tokens. */
async function reply(column, abort) {
  const messages = column.messages();
  const turn = { role: 'assistant', content: '', thoughts: '', tokens: [] };
  column.turns.push(turn);
  column.show();
  const body = { model: column.choice.value, messages, stream: true, logprobs: true, top_logprobs: 5 };
  for (const [field, id] of [['temperature', 'temperature'], ['max_tokens', 'tokens'], ['seed', 'seed']]) {
    if ($(id).value !== '') { body[field] = Number($(id).value); }
  }
  try {
    const response = await fetch('/v1/chat/completions',
      { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(body), signal: abort.signal });
    if (!response.ok) { throw new Error((await response.json()).error.message); }
    for await (const event of events(response.body)) {
      if (event.error) { throw new Error(event.error.message); }
      const choice = event.choices[0];
      turn.content += choice?.delta.content ?? '';
      turn.thoughts += choice?.delta.reasoning_content ?? '';
      turn.tokens.push(...(choice?.logprobs?.content ?? []));
      turn.words.replaceChildren(...column.text(turn));
      column.list.scrollTop = column.list.scrollHeight;
    }
  } catch (failure) {
    if (failure.name !== 'AbortError') { turn.failed = failure.message; }
  }
  return turn.tokens.length;
}

async function* events(stream) {
  let text = '';
  for await (const piece of stream.pipeThrough(new TextDecoderStream())) {
    text += piece;
    const lines = text.split('\n');
    text = lines.pop();
    for (const line of lines) {
      if (line.startsWith('data: ') && line !== 'data: [DONE]') { yield JSON.parse(line.slice(6)); }
    }
  }
}

function arrange() {
  const two = $('compare').checked;
  if (two && columns.length === 1) {
    const other = models.find(name => name !== columns[0].choice.value) ?? models[0];
    columns.push(new Column(other, columns[0].turns.filter(turn => turn.role === 'user' || !turn.failed).map(turn => ({ ...turn }))));
  } else if (!two) { columns.length = 1; }
  $('columns').replaceChildren(...columns.map(column => column.element));
  show();
}

$('ask').onsubmit = event => {
  event.preventDefault();
  const text = $('question').value.trim();
  if (!text || running.length) { return; }
  $('question').value = '';
  columns.forEach(column => {
    if (column.turns.at(-1)?.failed) { column.turns.length -= 2; }
    column.turns.push({ role: 'user', content: text });
  });
  answer(columns);
};
$('question').onkeydown = event => {
  if (event.key === 'Enter' && !event.shiftKey && !event.isComposing) {
    event.preventDefault();
    $('ask').requestSubmit();
  }
};
document.onkeydown = event => { if (event.key === 'Escape') { $('stop').onclick(); } };
$('stop').onclick = () => running.forEach(abort => abort.abort());
$('clear').onclick = () => {
  $('stop').onclick();
  columns.forEach(column => { column.turns = []; column.show(); });
  show();
  status('');
};
$('compare').onchange = arrange;
$('probabilities').onchange = () => columns.forEach(column => column.show());
$('download').onclick = download;
$('left').onclick = () => prefer(0);
$('right').onclick = () => prefer(1);

try {
  models = (await ask('/v1/models')).data.map(model => model.id);
} catch (failure) {
  status(`The server does not say which models it has: ${failure.message}. Reload this page to try again.`);
  throw failure;
}
columns = [new Column(models[0])];
arrange();

/** The jobs of OpenAI's interface, by their runs on the board. */
async function jobs() {
  const { data } = await ask('/v1/fine_tuning/jobs?limit=1000');
  const can = { pause: ['queued', 'running'], resume: ['paused'], cancel: ['validating_files', 'queued', 'running', 'paused'] };
  return new Map(data.map(job => [job.id + '/run', {
    title: job.fine_tuned_model ?? `${job.model} ${job.user_provided_suffix ?? ''} (${job.id.slice(-8)})`,
    state: job.status,
    actions: Object.keys(can).filter(name => can[name].includes(job.status))
      .map(name => [name[0].toUpperCase() + name.slice(1), () => ask(`/v1/fine_tuning/jobs/${job.id}/${name}`, {})]),
    run: { state: job.status, method: job.method.type, model: job.model, started: new Date(1000 * job.created_at).toISOString(), step: 0, share: -1,
      values: {}, changed: 1000 * job.created_at, version: 'none' },
  }]));
}

let board;
function open(page) {
  for (const name of ['chat', 'jobs']) {
    $(name).hidden = name !== page;
    $('tab-' + name).setAttribute('aria-selected', String(name === page));
    $('tab-' + name).tabIndex = name === page ? 0 : -1;
  }
  $('tools').hidden = page !== 'chat';
  if (page === 'jobs') {
    board ??= new Board($('jobs'), { jobs, empty: () => ['There are no fine-tuning jobs yet. Clients create them with POST /v1/fine_tuning/jobs.'] });
    board.poll();
  }
}
$('tab-chat').onclick = () => open('chat');
$('tab-jobs').onclick = () => open('jobs');
$('pages').onkeydown = event => {
  if (['ArrowLeft', 'ArrowRight'].includes(event.key)) {
    open($('chat').hidden ? 'chat' : 'jobs');
    $('pages').querySelector('[aria-selected=true]').focus();
  }
};
$('pages').hidden = !(await fetch('/board/runs')).ok; // a server without jobs has no board
