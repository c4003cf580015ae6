// The chat page. Text of people and models is set as text, except for what markdown.js renders.
import { Board } from './board.js';
import { ChatState } from './chat-state.js';
import { ask, post, request, UNREACHABLE } from './client.js';
import { make } from './dom.js';
import { exact } from './exact.js';
import { markdown } from './markdown.js';

const $ = id => document.getElementById(id);
const CONTROLS = ['system', 'temperature', 'tokens', 'seed'];
const CUT = { length: 'Cut off at the length limit.', stopped: 'Stopped before its end.' };
/** A file with more bytes is sent as a JPEG of at most this many pixels on a side, to fit the request limit. */
const LARGE = { bytes: 2e6, side: 2048 };

let attached = [];
/** What the server says about each model that writes text, by its name. */
let models;
let state;
let columns = [];
let running = [];
/** The elements into which a turn is written. */
const parts = new WeakMap();

function status(text) { $('status').textContent = text; }

/** Changes the state, and draws it. */
function change(action) {
  action();
  CONTROLS.forEach(id => { $(id).value = state.controls[id]; });
  $('question').value = state.question;
  $('compare').checked = state.columns.length > 1;
  columns = state.columns.map(column => new Column(column));
  $('columns').replaceChildren(...columns.map(column => column.element));
  columns.forEach(column => column.show());
  show();
}

/** The view of a model and its conversation. */
class Column {
  constructor(data) {
    this.data = data;
    this.choice = make('select', { 'aria-label': 'Model', onchange: () => { data.model = this.choice.value; this.show(); show(); } },
      ...state.models.map(name => make('option', { textContent: name, value: name })));
    this.choice.value = data.model;
    this.list = make('div', { className: 'turns', role: 'group', 'aria-label': 'Conversation', tabIndex: 0 });
    this.element = make('section', { className: 'column' }, this.choice, this.list);
  }

  get turns() { return this.data.turns; }

  show() {
    this.list.replaceChildren(...this.turns.map((turn, index) => this.shown(turn, index)));
    if (!this.turns.length && models.size) {
      this.list.append(make('p', { className: 'welcome' }, 'Send a message to ', make('b', { textContent: this.data.model }), '.'));
    }
    this.list.scrollTop = this.list.scrollHeight;
  }

  shown(turn, index) {
    const user = turn.role === 'user';
    const who = make('div', { className: 'who' }, make('span', { className: 'author', textContent: user ? 'You' : author(turn) }));
    const words = make('div', { className: 'words', dir: 'auto' });
    if (!running.length) {
      who.append(make('button', { textContent: 'Edit', onclick: () => this.edit(turn, index, words) }));
      who.append(make('button', { textContent: 'Copy', onclick: () => copy(turn.content, words) }));
      if (!user && index === this.turns.length - 1) {
        who.append(make('button', { textContent: 'Regenerate', onclick: () => { state.dropReply(this.data); answer([this]); } }));
      }
      if (state.canContinue(this.data) && index === this.turns.length - 1) {
        who.append(make('button', { textContent: 'Continue', onclick: () => answer([this]) }));
      }
      const row = state.conversation(this.data, index);
      if (row) {
        who.append(make('button', { textContent: 'Save as data', onclick: () => { state.save(row); show(); } }));
      }
    }
    const element = make('article', { className: 'turn ' + turn.role, 'aria-label': user ? 'Your message' : 'Reply' }, who);
    parts.set(turn, { thoughts: make('div', { className: 'thoughts', dir: 'auto' }), words });
    this.fill(turn);
    element.append(parts.get(turn).thoughts, words);
    if (turn.cut && !running.length && (turn.content || !turn.failed)) {
      element.append(make('div', { className: 'cut', textContent: CUT[turn.cut] + ' Continue or edit this reply to use it as training data.' }));
    }
    if (turn.failed) { element.append(make('div', { className: 'failed', textContent: turn.failed })); }
    return element;
  }

  fill(turn) {
    const { thoughts, words } = parts.get(turn);
    thoughts.textContent = turn.thoughts ?? '';
    thoughts.hidden = !turn.thoughts;
    const coloured = $('probabilities').checked && turn.tokens?.length > 0;
    const rendered = turn.role === 'assistant' && !coloured && state.columns.length < 2; // a vote needs the exact text
    words.classList.toggle('markdown', rendered);
    words.replaceChildren(...(turn.images ?? []).map(src => make('img', { src, alt: 'Your picture' })),
      ...(coloured ? spans(turn.tokens) : rendered ? markdown(turn.content) : exact(turn.content)));
  }

  /** Changes a turn. A changed question is asked again, a changed reply stays as it is written. */
  edit(turn, index, words) {
    const field = make('textarea', { value: turn.content, dir: 'auto', rows: Math.min(12, turn.content.split('\n').length + 1), 'aria-label': 'Changed text' });
    const done = () => {
      if (turn.role === 'user') {
        state.askAgain(index, field.value);
        answer(columns);
      } else {
        state.rewrite(turn, field.value);
        this.shownAgain(index);
        show();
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
}

const author = ({ model = 'Model', bestOf, edited }) => model + (bestOf > 1 ? `, best of ${bestOf}` : '') + (edited ? ', edited by you' : '');

async function dataUrl(file) {
  const picture = await createImageBitmap(file); // also refuses other files
  if (file.size <= LARGE.bytes) {
    const reader = new FileReader();
    await new Promise((onload, onerror) => Object.assign(reader, { onload, onerror }).readAsDataURL(file));
    return reader.result;
  }
  const factor = Math.min(1, LARGE.side / Math.max(picture.width, picture.height));
  const canvas = make('canvas', { width: Math.ceil(picture.width * factor), height: Math.ceil(picture.height * factor) });
  const context = Object.assign(canvas.getContext('2d'), { fillStyle: 'white', imageSmoothingQuality: 'high' });
  context.fillRect(0, 0, canvas.width, canvas.height);
  context.drawImage(picture, 0, 0, canvas.width, canvas.height);
  return canvas.toDataURL('image/jpeg', 0.92);
}

async function attach(files) {
  for (const file of files) {
    try {
      showAttached([...attached, await dataUrl(file)]);
    } catch { status(`${file.name} is not a picture that this browser can read.`); }
  }
}

/** Sets the pictures for the next message. */
function showAttached(pictures) {
  attached = pictures;
  $('attached').hidden = !attached.length;
  $('attached').replaceChildren(...attached.map((src, index) => make('button',
    { onclick: () => showAttached(attached.toSpliced(index, 1)) }, make('img', { src, alt: `Picture ${index + 1}` }), 'Remove')));
}

/** Coloured texts of tokens. Tokens that share a character form one text, with the probability of all of them. */
function spans(tokens) {
  const decoder = new TextDecoder();
  const share = logprob => (100 * Math.exp(logprob)).toFixed(1) + ' %  ';
  const named = ({ token, bytes }) => token.includes('\ufffd') ? 'bytes ' + bytes.map(byte => byte.toString(16)).join(' ') : JSON.stringify(token);
  const all = [];
  let group = [];
  for (const token of tokens) {
    group.push(token);
    const textContent = decoder.decode(Uint8Array.from(token.bytes), { stream: true });
    if (!textContent) { continue; }
    const logprob = group.reduce((sum, each) => sum + each.logprob, 0);
    const others = group[0].top_logprobs.filter(other => String(other.bytes) !== String(group[0].bytes));
    all.push(make('span', { className: 'token p' + level(logprob), textContent,
      title: [share(logprob) + JSON.stringify(textContent), ...others.map(other => share(other.logprob) + named(other))].join('\n') }));
    group = [];
  }
  return all;
}

/** Browsers offer the clipboard only on localhost and with HTTPS. Elsewhere the text is selected. */
async function copy(text, element) {
  try {
    await navigator.clipboard.writeText(text);
    status('Copied.');
  } catch {
    getSelection().selectAllChildren(element);
    status('This page may not use the clipboard. The text is selected: copy it with Ctrl-C.');
  }
}

/** 0 for improbable tokens, 4 for near certain ones. */
function level(logprob) { return [0.05, 0.25, 0.6, 0.9].filter(limit => Math.exp(logprob) >= limit).length; }

/** Rows of both kinds have files of their own, since a training reads one kind. */
function download() {
  for (const [name, kind] of [['conversations.jsonl', row => row.messages], ['pairs.jsonl', row => row.chosen]]) {
    const own = state.rows.filter(kind);
    if (!own.length) { continue; }
    const file = URL.createObjectURL(new Blob([own.map(row => JSON.stringify(row) + '\n').join('')], { type: 'application/jsonl' }));
    make('a', { href: file, download: name }).click();
    setTimeout(() => URL.revokeObjectURL(file), 60000);
  }
}

const textOf = ({ content }) => typeof content === 'string' ? content : content.find(part => part.text)?.text ?? 'Picture';

/** Shows what can be done now, and keeps the chat. */
function show() {
  state.keep();
  const busy = running.length > 0;
  const { rows, otherChats } = state;
  $('send').hidden = busy;
  $('stop').hidden = !busy;
  $('attach').hidden = !state.columns.some(column => models.get(column.model)?.images);
  $('download').disabled = !rows.length;
  $('download').textContent = rows.length ? `Download data (${rows.length})` : 'Download data';
  $('saved').hidden = !rows.length;
  $('rows').replaceChildren(...rows.map(row => make('li', {},
    make('span', { dir: 'auto', textContent: `${row.chosen ? 'Pair' : 'Conversation'}: ${textOf((row.chosen ?? row.messages).at(-1)).slice(0, 80)}` }),
    make('button', { textContent: 'Remove', onclick: () => { state.remove(row); show(); } }))));
  $('chats').replaceChildren(make('option', { value: '', textContent: 'Earlier chats' }), ...otherChats.map(chat =>
    make('option', { value: chat.id, textContent: chat.columns[0].turns[0].content.slice(0, 60) || 'Picture' })));
  $('chats').hidden = !otherChats.length;
  $('chats').disabled = $('compare').disabled = busy;
  $('delete').disabled = busy || !state.hasBegun;
  $('undo').disabled = busy || !state.canUndo;
  $('verdict').hidden = busy || !state.prompt;
  [$('left').disabled, $('right').disabled] = [0, 1].map(side => Boolean(state.columns[side]?.turns.at(-1)?.cut));
  $('legend').hidden = !$('probabilities').checked;
}

function prefer(better) {
  change(() => state.prefer(better));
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
  status(!state.hasBegun ? '' : which.some(column => column.turns.at(-1)?.failed) ? 'The reply failed. The reason is in the conversation.'
    : `${counts.join(' + ')} tokens in ${seconds.toFixed(1)} s`);
  $('question').focus();
}

/** Streams a reply into a column, or continues its last reply; gives the number of its tokens. */
async function reply(column, abort) {
  const { turn, messages, continues } = state.beginReply(column.data);
  turn.bestOf = models.get(turn.model).best_of;
  const coloured = !turn.content || turn.tokens.length > 0;
  column.show();
  let count = 0;
  const body = { model: turn.model, messages, stream: true, stream_options: { include_usage: true }, logprobs: true, top_logprobs: 5,
    continue_final_message: continues };
  for (const [field, id] of [['temperature', 'temperature'], ['max_tokens', 'tokens'], ['seed', 'seed']]) {
    if ($(id).value !== '') { body[field] = Number($(id).value); }
  }
  try {
    const response = await request('v1/chat/completions', { ...post(body), signal: abort.signal });
    for await (const event of events(response.body)) {
      if (event.error) { throw new Error(event.error.message); }
      const choice = event.choices[0];
      turn.content += choice?.delta.content ?? '';
      turn.thoughts += choice?.delta.reasoning_content ?? '';
      const tokens = choice?.logprobs?.content ?? [];
      if (coloured && (choice?.delta.content || !choice?.delta.reasoning_content)) { turn.tokens.push(...tokens); }
      count = event.usage?.completion_tokens ?? count + tokens.length;
      if (choice?.finish_reason) { turn.cut = choice.finish_reason === 'length' ? 'length' : undefined; }
      column.fill(turn);
      column.list.scrollTop = column.list.scrollHeight;
    }
  } catch (failure) {
    if (failure.name !== 'AbortError') { turn.failed = failure instanceof TypeError ? UNREACHABLE : failure.message; }
  }
  return count;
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

$('ask').onsubmit = event => {
  event.preventDefault();
  if (!state || !state.question.trim() && !attached.length || running.length || !models.size) { return; }
  state.send(attached);
  $('question').value = '';
  showAttached([]);
  answer(columns);
};
$('attach').onclick = () => $('files').click();
$('files').onchange = async () => {
  await attach([...$('files').files]);
  $('files').value = '';
  $('question').focus();
};
$('question').onpaste = event => attach([...event.clipboardData.files]);
$('question').onkeydown = event => {
  if (event.key === 'Enter' && !event.shiftKey && !event.isComposing) {
    event.preventDefault();
    $('ask').requestSubmit();
  }
};
document.onkeydown = event => { if (event.key === 'Escape') { $('stop').onclick(); } };
$('stop').onclick = () => running.forEach(abort => abort.abort());
const early = {}; // what is entered before the models are known
$('question').oninput = () => { if (state) { state.question = $('question').value; } };
CONTROLS.forEach(id => { $(id).oninput = () => { (state?.controls ?? early)[id] = $(id).value; }; });
$('chats').onchange = () => change(() => state.switchTo(state.otherChats.find(chat => String(chat.id) === $('chats').value)));
$('clear').onclick = () => {
  $('stop').onclick();
  change(() => state.switchTo());
  status('');
};
$('delete').onclick = () => {
  change(() => state.deleteChat());
  status('The chat is deleted. Undo brings it back.');
};
$('undo').onclick = () => change(() => { status(''); state.undo(); });
$('compare').onchange = () => change(() => state.compare($('compare').checked));
addEventListener('storage', event => { if (state && event.key === 'hone-rows') { show(); } });
$('probabilities').onchange = () => {
  columns.forEach(column => column.show());
  show();
};
addEventListener('pagehide', () => { state?.keep(); });
$('download').onclick = download;
$('left').onclick = () => prefer(0);
$('right').onclick = () => prefer(1);

try {
  const { data } = await ask('v1/models');
  models = new Map(data.filter(model => model.task !== 'score').map(model => [model.id, model]));
} catch (failure) {
  status(`The list of models is missing. ${failure.message} Then reload this page.`);
  throw failure;
}
$('back').hidden = location.pathname.endsWith('/');
$('send').disabled = !models.size;
if (!models.size) { status('This server has no model that writes text.'); }
const typed = $('question').value;
state = new ChatState({ shared: localStorage, own: sessionStorage, key: 'hone-chat' + location.search, models: [...models.keys()], say: status });
change(() => {
  state.open(new URLSearchParams(location.search).getAll('model').slice(0, 2));
  state.question = typed || state.question;
  state.controls = { ...state.controls, ...early };
});

/** The jobs of OpenAI's interface, by their runs on the board. */
async function jobs() {
  const { data } = await ask('v1/fine_tuning/jobs?limit=1000');
  const can = { pause: ['queued', 'running'], resume: ['paused'], cancel: ['validating_files', 'queued', 'running', 'paused'] };
  return new Map(data.map(job => [job.id + '/run', {
    title: job.fine_tuned_model ?? `${job.model} ${job.user_provided_suffix ?? ''} (${job.id.slice(-8)})`,
    state: job.status,
    error: job.error?.message,
    actions: Object.keys(can).filter(name => can[name].includes(job.status))
      .map(name => [name[0].toUpperCase() + name.slice(1), () => ask(`v1/fine_tuning/jobs/${job.id}/${name}`, {})]),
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
$('pages').hidden = !await ask('v1/fine_tuning/jobs?limit=1').catch(() => undefined);
