// The chat page. Text of people and models is set as text, except for what markdown.js renders.
import { Board } from './board.js';
import { ask, make, requireSuccess } from './dom.js';
import { markdown } from './markdown.js';

const $ = id => document.getElementById(id);
const KEPT = 'hone-rows';
const CONVERSATION = 'hone-chat' + location.search;
const CHATS = 'hone-chats';
const CONTROLS = ['system', 'temperature', 'tokens', 'seed'];
const CUT = { length: 'Cut off at the length limit.', stopped: 'Stopped before its end.' };
/** A file with more bytes is sent as a JPEG of at most this many pixels on a side, to fit the request limit. */
const LARGE = { bytes: 2e6, side: 2048 };
let chatId;
let attached = [];
let models = [];
/** The models that take pictures. */
let seeing = [];
let columns = [];
let running = [];
let rows = JSON.parse(localStorage.getItem(KEPT) ?? '[]');

function status(text) { $('status').textContent = text; }

/** A model and its conversation: turns have role, content, images, thoughts, tokens and perhaps failed or cut. */
class Column {
  constructor(model, turns = []) {
    this.turns = turns;
    this.choice = make('select', { 'aria-label': 'Model', onchange: () => { this.show(); show(); } },
      ...models.map(name => make('option', { textContent: name, value: name })));
    this.choice.value = model;
    this.list = make('div', { className: 'turns', role: 'group', 'aria-label': 'Conversation', tabIndex: 0 });
    this.element = make('section', { className: 'column' }, this.choice, this.list);
    this.show();
  }

  show() {
    this.list.replaceChildren(...this.turns.map((turn, index) => this.shown(turn, index)));
    if (!this.turns.length && models.length) {
      this.list.append(make('p', { className: 'welcome' }, 'Send a message to ', make('b', { textContent: this.choice.value }), '.'));
    }
    this.list.scrollTop = this.list.scrollHeight;
  }

  shown(turn, index) {
    const user = turn.role === 'user';
    const who = make('div', { className: 'who' }, make('span', { textContent: user ? 'You' : 'Model' }));
    const words = make('div', { className: 'words', dir: 'auto' });
    if (!running.length) {
      who.append(make('button', { textContent: 'Edit', onclick: () => this.edit(turn, index, words) }));
      who.append(make('button', { textContent: 'Copy', onclick: () => copy(turn.content, words) }));
      if (!user && index === this.turns.length - 1) {
        who.append(make('button', { textContent: 'Regenerate', onclick: () => { this.turns.pop(); answer([this]); } }));
      }
      if (turn.cut && turn.content && index === this.turns.length - 1) {
        who.append(make('button', { textContent: 'Continue', onclick: () => answer([this]) }));
      }
      if (!user && turn.content && this.turns.slice(0, index + 1).every(each => !each.failed && !each.cut)) {
        who.append(make('button', { textContent: 'Save as data', onclick: () => save({ messages: this.messages(index + 1) }) }));
      }
    }
    const element = make('article', { className: 'turn ' + turn.role, 'aria-label': user ? 'Your message' : 'Reply' }, who);
    turn.parts = { thoughts: make('div', { className: 'thoughts', dir: 'auto' }), words };
    this.fill(turn);
    element.append(turn.parts.thoughts, words);
    if (turn.cut) {
      element.append(make('div', { className: 'cut', textContent: CUT[turn.cut] + ' Continue or edit this reply to use it as training data.' }));
    }
    if (turn.failed) { element.append(make('div', { className: 'failed', textContent: turn.failed })); }
    return element;
  }

  fill(turn) {
    const { thoughts, words } = turn.parts;
    thoughts.textContent = turn.thoughts ?? '';
    thoughts.hidden = !turn.thoughts;
    const coloured = $('probabilities').checked && turn.tokens?.length > 0;
    const rendered = turn.role === 'assistant' && !coloured;
    words.classList.toggle('markdown', rendered);
    words.replaceChildren(...(turn.images ?? []).map(src => make('img', { src, alt: 'Your picture' })),
      ...(coloured ? spans(turn.tokens) : rendered ? markdown(turn.content) : [turn.content]));
  }

  /** Changes a turn. A changed question is asked again, a changed reply stays as it is written. */
  edit(turn, index, words) {
    const field = make('textarea', { value: turn.content, dir: 'auto', rows: Math.min(12, turn.content.split('\n').length + 1), 'aria-label': 'Changed text' });
    const done = () => {
      const text = field.value;
      if (turn.role === 'user') {
        columns.forEach(column => {
          column.turns.length = Math.min(column.turns.length, index);
          column.turns.push({ role: 'user', content: text, images: turn.images });
        });
        answer(columns);
      } else {
        Object.assign(turn, { content: text, tokens: [], cut: text === turn.content ? turn.cut : undefined });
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

  messages(length = this.turns.length) {
    const system = $('system').value.trim();
    return [...(system ? [{ role: 'system', content: system }] : []),
      ...this.turns.slice(0, length).map(message)];
  }
}

/** A turn in OpenAI's form, which Hone also reads as training data. */
function message({ role, content, images = [] }) {
  const parts = images.map(url => ({ type: 'image_url', image_url: { url } }));
  return { role, content: parts.length ? [...parts, ...(content ? [{ type: 'text', text: content }] : [])] : content };
}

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

function conversation() {
  return { id: chatId, columns: columns.map(column => ({ model: column.choice.value, turns: column.turns })),
    controls: Object.fromEntries(CONTROLS.map(id => [id, $(id).value])) };
}

function restore(state) {
  Object.entries(state.controls ?? {}).forEach(([id, value]) => { $(id).value = value; });
  chatId = state.id ?? Date.now();
  columns = state.columns.map(({ model, turns }) => new Column(models.includes(model) ? model : models[0], turns));
  $('compare').checked = columns.length > 1;
  arrange();
}

const serialised = (state, omitted) => JSON.stringify(state, (key, value) => omitted.includes(key) && typeof value === 'object' ? undefined : value);
const otherChats = () => JSON.parse(localStorage.getItem(CHATS) ?? '[]').filter(chat => chat.id !== chatId);

/** Stores this chat among the earlier ones, unless it is empty, and lists the others by their first message. */
function listChats() {
  const others = otherChats();
  const begun = columns[0].turns.length > 0;
  try {
    localStorage.setItem(CHATS, serialised(begun ? [conversation(), ...others] : others, ['parts', 'tokens']));
  } catch { status('This browser has no room for this chat in its list: delete earlier chats.'); }
  $('chats').replaceChildren(make('option', { value: '', textContent: 'Earlier chats' }), ...others.map(chat =>
    make('option', { value: chat.id, textContent: chat.columns[0].turns[0].content.slice(0, 60) || 'Picture' })));
  $('chats').hidden = !others.length;
  $('chats').disabled = running.length > 0;
  $('delete').hidden = !begun;
}

/** Keeps the conversation for a reload. If the browser has too little room, it keeps it without probabilities. */
function keep() {
  listChats();
  for (const omitted of [['parts'], ['parts', 'tokens']]) {
    try {
      sessionStorage.setItem(CONVERSATION, serialised(conversation(), omitted));
      return;
    } catch { /* no room */ }
  }
  status('This browser has no room to keep the conversation: a reload would lose it.');
}

/** 0 for improbable tokens, 4 for near certain ones. */
function level(logprob) { return [0.05, 0.25, 0.6, 0.9].filter(limit => Math.exp(logprob) >= limit).length; }

function save(row) {
  rows.push(row);
  show();
  try {
    localStorage.setItem(KEPT, JSON.stringify(rows));
    status('Saved: ' + (row.chosen ? 'a pair for hone dpo' : 'a conversation for hone sft') + '.');
  } catch { status('This browser has no room to keep the row: download the data before you leave this page.'); }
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
  $('attach').hidden = !columns.some(column => seeing.includes(column.choice.value));
  $('download').disabled = !rows.length;
  $('download').textContent = rows.length ? `Download data (${rows.length})` : 'Download data';
  const replies = columns.map(column => column.turns.at(-1));
  // a pair has one prompt: both replies must follow the same turns
  const prompts = columns.map(column => JSON.stringify(column.messages(column.turns.length - 1)));
  $('verdict').hidden = busy || columns.length < 2 || !replies.every(turn => turn?.role === 'assistant' && !turn.failed)
    || replies[0].content === replies[1].content || prompts[0] !== prompts[1];
  $('left').disabled = Boolean(replies[0]?.cut);
  $('right').disabled = Boolean(replies[1]?.cut);
  $('legend').hidden = !$('probabilities').checked;
  keep();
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
  status(!which[0].turns.length ? '' : which.some(column => column.turns.at(-1)?.failed) ? 'The reply failed. The reason is in the conversation.'
    : `${counts.join(' + ')} tokens in ${seconds.toFixed(1)} s`);
  $('question').focus();
}

/** Streams a reply into a column, or continues its last reply; gives the number of its tokens. */
async function reply(column, abort) {
  const messages = column.messages();
  const continues = column.turns.at(-1).role === 'assistant';
  const turn = continues ? column.turns.pop() : { role: 'assistant', content: '', thoughts: '' };
  Object.assign(turn, { tokens: turn.tokens ?? [], cut: undefined, failed: undefined });
  const coloured = !turn.content || turn.tokens.length > 0;
  column.turns.push(turn);
  column.show();
  turn.cut = 'stopped'; // until the server reports the end, so that a reload keeps the mark
  let count = 0;
  const body = { model: column.choice.value, messages, stream: true, stream_options: { include_usage: true }, logprobs: true, top_logprobs: 5,
    continue_final_message: continues };
  for (const [field, id] of [['temperature', 'temperature'], ['max_tokens', 'tokens'], ['seed', 'seed']]) {
    if ($(id).value !== '') { body[field] = Number($(id).value); }
  }
  try {
    const response = await fetch('v1/chat/completions',
      { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(body), signal: abort.signal });
    await requireSuccess(response);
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
    if (failure.name !== 'AbortError') { Object.assign(turn, { failed: failure.message, cut: undefined }); }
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
  if (!text && !attached.length || running.length || !models.length) { return; }
  $('question').value = '';
  columns.forEach(column => {
    if (column.turns.at(-1)?.failed) { column.turns.length -= 2; }
    column.turns.push({ role: 'user', content: text, images: attached });
  });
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
$('chats').onchange = () => restore(otherChats().find(chat => String(chat.id) === $('chats').value) ?? conversation());
$('clear').onclick = () => {
  keep();
  chatId = Date.now();
  $('delete').onclick();
};
$('delete').onclick = () => {
  $('stop').onclick();
  columns.forEach(column => { column.turns = []; column.show(); });
  show();
  status('');
};
$('compare').onchange = arrange;
$('probabilities').onchange = () => {
  columns.forEach(column => column.show());
  show();
};
addEventListener('pagehide', () => { if (columns.length) { keep(); } });
$('download').onclick = download;
$('left').onclick = () => prefer(0);
$('right').onclick = () => prefer(1);

try {
  const { data } = await ask('v1/models');
  models = data.filter(model => model.task !== 'score').map(model => model.id);
  seeing = data.filter(model => model.images).map(model => model.id);
} catch (failure) {
  status(`The server does not say which models it has: ${failure.message}. Reload this page to try again.`);
  throw failure;
}
const kept = JSON.parse(sessionStorage.getItem(CONVERSATION) ?? 'null');
const wanted = new URLSearchParams(location.search).getAll('model').slice(0, 2).map(model => ({ model }));
$('back').hidden = location.pathname.endsWith('/');
$('send').disabled = !models.length;
if (!models.length) { status('This server has no model that writes text.'); }
restore(kept ?? { columns: wanted.length ? wanted : [{}] });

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
$('pages').hidden = !(await fetch('v1/fine_tuning/jobs?limit=1')).ok;
