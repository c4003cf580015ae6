// The annotation page. What an annotator enters is kept in the browser until the server has stored it.
import { make, ask as request } from '/pages/dom.js';
import { markdown } from '/pages/markdown.js';
import { reviewCards, reviewQuestion, reviewResult } from '/pages/review.js';

const $ = id => document.getElementById(id);
const NAME = 'hone-annotator';
const RUN = new URLSearchParams(location.search).get('run'); // the run whose answers are rated on the board
const UNSENT = RUN ? `hone-run/${encodeURIComponent(RUN)}/unsent` : 'hone-unsent'; // judgements that the server has not confirmed, each under a key of its own
const DRAFT = 'hone-draft-';
const WAIT = 2000;
const KEYS = {
  rank: [['1 2 3 …', 'the next best answer'], ['=', 'the next answer is as good as the last; before all others: all are equal'], ['0', 'all are bad'],
    ['⌫', 'take back the last one'], ['e', 'write a better answer']],
  write: [['Ctrl Enter', 'submit while you write']],
  tree: [['Ctrl Enter', 'submit while you write']],
  yes_no: [['y n', 'yes or no'], ['↑ ↓', 'other answer']],
  review: [['y n', 'accept or reject'], ['1 2 3 …', 'choose the class'], ['e', 'write the right answer']],
  scale: [['1 2 3 …', 'value'], ['↑ ↓', 'other answer']],
};
const COMMON = [['Enter', 'submit'], ['d', 'keep as a draft'], ['s', 'skip'], ['u', 'undo: open the last record again']];

let about;
let annotator = localStorage.getItem(NAME) ?? '';
let record; // what the server sent
let entry; // {groups, joined, bad, text, scores, current, since}
let busy = false;
const notes = { trouble: [], server: [] };

const ask = (path, body) => request(RUN ? `${path}${path.includes('?') ? '&' : '?'}run=${encodeURIComponent(RUN)}` : path, body);

/** Shows what went wrong here, or what the server tells everybody. Trouble stays until the next request succeeds. */
function note(kind, ...parts) {
  if (notes[kind].join() === parts.join()) { return; }
  notes[kind] = parts;
  $('news').replaceChildren(...(notes.trouble.length ? notes.trouble : notes.server));
}

/** Keeps something in the browser, which may have no room or forbid it. */
function keepAs(key, value) {
  try {
    localStorage.setItem(key, JSON.stringify(value));
  } catch { note('trouble', 'This browser cannot keep your entries: do not reload the page before you submit.'); }
}

/** Sends a request until the server answers, also after a restart. Only a request that it refuses fails. */
async function insist(path, body, kept = '') {
  for (;;) {
    try {
      const answer = await ask(path, body?.());
      note('trouble');
      return answer;
    } catch (failure) {
      if (failure.status === 401) {
        note('trouble', `Your login has ended. ${kept}`, make('a', { href: '/', target: '_blank', textContent: 'Log in again' }), '; then this page goes on.');
      } else if (failure.status < 500 && ![408, 429].includes(failure.status)) {
        throw failure;
      } else { note('trouble', `The server does not answer. ${kept}The page goes on as soon as it does.`); }
      await new Promise(done => setTimeout(done, WAIT));
    }
  }
}

const writes = () => about.task === 'write' || about.task === 'tree';

const reviews = () => about.task === 'review';

/** Whether the annotator writes the user's turn. */
const asks = () => about.task === 'tree' && [undefined, 'system', 'assistant'].includes(record.prompt.at(-1)?.role);

function blank() {
  return { groups: [], joined: false, bad: false, text: '', scores: record.answers.map(() => null), current: 0, since: Date.now() };
}

function keep() { keepAs(DRAFT + annotator + '-' + record.item, entry); }

/** Shows a record, with what was entered for it before a reload or an undo. */
function show(next) {
  record = next;
  $('record').hidden = !next.item;
  const idle = idleText(next);
  if ($('idle').textContent !== idle) { $('idle').textContent = idle; } // screen readers say each change
  if (next.item) {
    const kept = JSON.parse(localStorage.getItem(DRAFT + annotator + '-' + next.item) ?? 'null');
    const former = next.judgement;
    entry = { ...blank(), ...(former ? { groups: former.groups, bad: former.all_bad, text: former.text,
      scores: former.scores.length ? former.scores : blank().scores } : {}), ...kept, since: Date.now() };
    $('record').replaceChildren(...view());
    if (writes()) { $('text').focus(); } else { $('record').focus({ preventScroll: true }); }
    scrollTo(0, 0);
  } else {
    entry = undefined;
    clearTimeout(show.timer);
    progress(next.status);
    if (next.complete) { return; }
    show.timer = setTimeout(() => { if (!record.item && !busy) { load(); } }, WAIT);
  }
}

function idleText({ item, waiting, complete: ended }) {
  if (ended) { return `All answers are rated. ${RUN ? 'Go back to the board to continue.' : 'You can close this page.'}`; }
  const queue = $('queue').value;
  return item ? '' : waiting ? 'The model writes the next answers …'
    : queue ? `There are no ${queue === 'draft' ? 'drafts' : 'skipped records'}.` : 'No open records. All are done, or others have them open.';
}

const IMAGE = /(<image:[0-9a-f]{32}>)/g;

/** The texts and images of a message. */
function parts(content) {
  return content.split(IMAGE).map((part, index) => index % 2 === 0 ? part
    : make('img', { src: `/annotate/image?tag=${encodeURIComponent(part)}`, alt: 'Image of the prompt' }));
}

/** A text of a model. Its Markdown is rendered, unless the annotator wants the raw text. */
function reply(source, element = make('div', { className: 'text reply', dir: 'auto', source })) {
  element.classList.toggle('markdown', !$('raw').checked);
  element.replaceChildren(...($('raw').checked ? [source] : markdown(source)));
  return element;
}

function turn({ role, content }) {
  const who = { user: 'Prompt', assistant: 'Model', system: 'System', tool: 'Tool' }[role] ?? role;
  return make('div', { className: 'turn' }, make('div', { className: 'who', textContent: who }),
    role === 'assistant' ? reply(content) : make('div', { className: 'text', dir: 'auto' }, ...parts(content)));
}

function question() {
  if (reviews()) { return about.question || reviewQuestion(record.review); }
  const several = record.answers.length > 1;
  return { rank: 'Which answer is best, which is next?', write: 'Write the best answer.',
    tree: asks() ? `Write the user's ${record.prompt.length ? 'next message' : 'first prompt'}.` : 'Write the best answer.',
    yes_no: about.question || (several ? 'Which answers are good?' : 'Is this answer good?'),
    scale: about.question || `How good ${several ? 'are these answers' : 'is this answer'}, from 1 (bad) to ${about.scale} (very good)?` }[about.task];
}

/** The elements of a record. They are made anew after each change, except for the text field. */
function view() {
  const field = make('textarea', { id: 'text', value: entry.text, dir: 'auto', 'aria-label': asks() ? 'Written prompt' : 'Written answer',
    placeholder: asks() ? 'What a user would write' : writes()
    ? 'The answer that the model should learn' : record.review?.classes.length ? 'The name of the class' : 'A better answer, which the model should learn',
  oninput: () => { entry.text = field.value; if (reviews()) { entry.scores = [0]; } keep(); update(); } });
  const listed = reviews() && (entry.scores[0] === 1 || record.review.classes.includes(entry.text));
  const written = make('div', { id: 'written', hidden: listed || !writes() && !entry.text }, field);
  const actions = make('div', { className: 'actions' });
  const answers = make('div', { className: 'answers', role: 'group', 'aria-label': 'Answers' });
  const order = make('span', { className: 'order', role: 'status' });
  update.parts = { answers, actions, written, field, order };
  update();
  return [make('div', { className: 'card', hidden: !record.prompt.length }, ...record.prompt.map(turn)), make('p', { className: 'question' }, question(), order), answers, written,
    actions];
}

function update() {
  const { answers, actions } = update.parts;
  const focused = document.activeElement?.dataset?.name;
  answers.replaceChildren(...(reviews() ? reviewCards(record, entry, { decide, edit }) : record.answers.map(answer)));
  const button = (name, key, textContent, onclick, more = {}) =>
    make('button', { 'data-name': name, className: 'keyless', 'aria-keyshortcuts': key, onclick, ...more }, textContent + ' ',
      make('kbd', { 'aria-hidden': 'true', textContent: key }));
  const rank = about.task === 'rank';
  actions.replaceChildren(
    button('submit', 'Enter', 'Submit', () => send('done'), { className: 'main keyless', disabled: !complete() }),
    ...(rank ? [button('equal', '=', 'Equal', equal), button('bad', '0', 'All bad', allBad, { 'aria-pressed': String(entry.bad) }),
      button('edit', 'e', 'Write a better one', edit, { hidden: about.ranks_only })] : []),
    make('span', { className: 'space' }),
    button('undo', 'u', 'Undo', undo), button('draft', 'd', 'Draft', () => send('draft')), button('skip', 's', 'Skip', () => send('skipped')));
  update.parts.order.textContent = rank ? told() : reviews() ? reviewResult(record.review, entry) : '';
  if (focused) { document.querySelector(`[data-name="${focused}"]`)?.focus(); }
}

/** The order so far: 2 > 1 = 3. */
function told() {
  return entry.bad ? 'all bad' : entry.groups.map(group => group.map(place => place + 1).join(' = ')).join(' > ') + (entry.joined ? ' = …' : '');
}

function answer(text, place) {
  const rank = entry.groups.findIndex(group => group.includes(place));
  const rates = { yes_no: [['Yes', 1], ['No', 0]], scale: Array.from({ length: about.scale }, (_, i) => [String(i + 1), i + 1]) }[about.task];
  const classes = ['card', 'answer', rank >= 0 && !entry.bad ? 'placed' : '', entry.bad ? 'bad' : '',
    rates && record.answers.length > 1 && place === entry.current ? 'current' : ''];
  const head = make('div', { className: 'head' }, make('span', {}, 'Answer ' + (place + 1)));
  if (about.task === 'rank') {
    head.append(make('button', { 'data-name': 'answer-' + place, className: rank >= 0 || entry.bad ? 'place' : '',
      'aria-label': `Answer ${place + 1}: ` + (entry.bad ? 'bad' : rank >= 0 ? `place ${rank + 1}` : 'choose as the next best'),
      textContent: entry.bad ? 'bad' : rank >= 0 ? rank === 0 ? 'best' : `place ${rank + 1}` : 'choose' }));
  } else if (writes()) {
    head.append(make('button', { textContent: 'Begin with this', 'data-name': 'answer-' + place }));
  }
  return make('article', { className: classes.filter(Boolean).join(' '), 'aria-label': `Answer ${place + 1}`, onclick: event => {
    if (getSelection().toString() || event.target.closest('.rates, a')) { return; } // somebody copies text
    if (about.task === 'rank') { choose(place); } else if (writes()) { improve(text); } else { entry.current = place; update(); }
  } }, head, reply(text),
  text ? '' : make('div', { className: 'cut', textContent: 'This answer is empty.' }),
  record.truncated?.[place] ? make('div', { className: 'cut', textContent: 'Cut off at the length limit.'
    + (about.keep_truncated || about.ranks_only ? '' : ' It is not used as a good example.') }) : '',
  ...(rates ? [make('div', { className: 'rates', role: 'group', 'aria-label': `Label of answer ${place + 1}` }, ...rates.map(([name, value]) =>
    make('button', { textContent: name, 'aria-pressed': String(entry.scores[place] === value), 'data-name': `rate-${place}-${value}`,
      onclick: () => rate(place, value) })))] : []));
}

function changed() {
  keep();
  update();
  if ($('auto').checked && complete()) { send('done'); }
}

/** Places an answer after the others, or takes it and all later ones back. The last one needs no choice. */
function choose(place) {
  const at = entry.groups.findIndex(group => group.includes(place));
  entry.bad = false;
  if (at >= 0) {
    entry.groups.length = at;
  } else {
    if (entry.joined) { entry.groups.at(-1).push(place); } else { entry.groups.push([place]); }
    entry.joined = false;
    const left = record.answers.map((_, i) => i).filter(i => !entry.groups.flat().includes(i));
    if (left.length === 1 && record.answers.length > 1) { entry.groups.push(left); }
  }
  changed();
}

/** The next answer is as good as the last one. Before the first choice, or with one answer left, all of these are equal. */
function equal() {
  const left = record.answers.map((_, i) => i).filter(i => !entry.groups.flat().includes(i));
  entry.bad = false;
  if (!entry.groups.length) {
    entry.groups = [left];
  } else if (!left.length && entry.groups.length > 1) {
    entry.groups.push([...entry.groups.splice(-2).flat()]);
  } else { entry.joined = !entry.joined && left.length > 0; }
  changed();
}

function allBad() {
  entry.bad = !entry.bad;
  entry.groups = [];
  changed();
}

function back() {
  entry.bad = false;
  const last = entry.groups.pop();
  if (last?.length > 1) { entry.groups.push(last.slice(0, -1)); }
  entry.joined = false;
  changed();
}

function rate(place, value) {
  entry.scores[place] = value;
  const open = record.answers.map((_, i) => (place + 1 + i) % record.answers.length).find(i => entry.scores[i] === null);
  entry.current = open ?? place;
  changed();
}

/** Sets the right answer of a review; an empty one rejects the correction. */
function decide(right) {
  entry.scores = [right && right === record.review.proposal ? 1 : 0];
  entry.text = update.parts.field.value = entry.scores[0] ? '' : right;
  update.parts.written.hidden = true;
  changed();
}

/** Opens the text field with the best answer, to improve it. */
function edit() {
  update.parts.written.hidden = false;
  if (reviews() && !entry.text && !record.review.classes.length) { update.parts.field.value = record.review.proposal; }
  if (!entry.text && entry.groups.length) { improve(record.answers[entry.groups[0][0]]); }
  update.parts.field.focus();
}

function improve(text) {
  entry.text = update.parts.field.value = text;
  changed();
  update.parts.field.focus();
}

function complete() {
  return about.task === 'rank' ? entry.bad || !entry.joined && entry.groups.flat().length === record.answers.length
    : writes() ? Boolean(entry.text.trim()) : entry.scores.every(score => score !== null);
}

/** Runs one request at a time, and shows what went wrong. */
async function alone(work) {
  if (busy) { return; }
  busy = true;
  try {
    await work();
  } catch (failure) { note('trouble', failure.message); } finally { busy = false; }
}

function send(state) {
  if (busy || !record?.item || state === 'done' && !complete()) { return; }
  const judgement = { id: crypto.randomUUID?.() ?? `${Date.now()}-${Math.random()}`, annotator, item: record.item, state,
    groups: entry.groups, all_bad: entry.bad, text: entry.text, scores: ['yes_no', 'scale', 'review'].includes(about.task) ? entry.scores : [],
    seconds: (Date.now() - entry.since) / 1000, queue: $('queue').value };
  const key = UNSENT + '-' + judgement.id;
  keepAs(key, judgement);
  alone(async () => {
    try {
      show(await deliver(key, judgement));
    } catch (failure) {
      if (failure.status === 404) { show(await next()); } // the record no longer exists
      throw failure;
    }
  }).then(status);
}

/** Sends a judgement until the server has stored it. It has an id, so that it counts once, even if two windows send it. */
async function deliver(key, judgement) {
  try {
    const answer = await insist('/annotate/judge', () => judgement, 'This record is kept in the browser. ');
    localStorage.removeItem(DRAFT + judgement.annotator + '-' + judgement.item);
    return answer;
  } finally { localStorage.removeItem(key); }
}

const next = () => insist('/annotate/next', () => ({ annotator, queue: $('queue').value }));
const load = () => alone(async () => show(await next()));
const undo = () => alone(async () => { show(await ask('/annotate/undo', { annotator })); note('trouble'); }).then(status);

/** Sends what a closed or reloaded page could not send any more, then shows a record. */
const begin = () => alone(async () => {
  const refused = [];
  for (const key of Object.keys(localStorage).filter(each => each.startsWith(UNSENT))) {
    const judgement = JSON.parse(localStorage.getItem(key));
    if (judgement) { await deliver(key, judgement).catch(failure => refused.push(failure)); }
  }
  show(await next());
  if (refused.length) { throw refused[0]; }
}).then(status);

async function status() {
  const now = await ask('/annotate/status?annotator=' + encodeURIComponent(annotator)).catch(() => undefined);
  if (now) { progress(now); }
}

function progress(now) {
  $('progress').max = now.total || 1;
  $('progress').value = now.total - now.left;
  $('count').textContent = `${now.total - now.left} of ${now.total} done, ${now.mine} by you`;
  $('pairs').textContent = now.pairs ? `${now.pairs} ${now.pairs === 1 ? 'pair' : 'pairs'}` : '';
  $('queue').options[1].textContent = `my drafts (${now.drafts})`;
  $('queue').options[2].textContent = `skipped records (${now.skipped})`;
  note('server', ...(now.news ? [now.news] : []));
  const { agreement } = now;
  $('people').replaceChildren(make('table', {}, ...now.annotators.toSorted((a, b) => b.done - a.done).map(({ name, done }) =>
    make('tr', {}, make('td', { textContent: name }), make('td', { textContent: done })))),
  make('p', { className: 'faint', textContent: agreement ? `Agreement: ${(100 * agreement.share).toFixed(0)} % of ${agreement.compared} labels`
    + (agreement.alpha === null ? '' : `, Krippendorff's alpha ${agreement.alpha.toFixed(2)}`)
    : 'Agreement is measured as soon as two people have the same record.' }));
}

async function past() {
  if (!$('past').open) { return; }
  const { latest } = await ask('/annotate/latest?annotator=' + encodeURIComponent(annotator));
  $('latest').replaceChildren(...latest.map(each => make('li', {}, make('button', { textContent: each.prompt.at(-1)?.content.replace(IMAGE, '[image] ').slice(0, 80) || each.judgement.text.slice(0, 80) || '–',
    title: 'Open again', onclick: () => show(each) }), each.judgement.state === 'done' ? '' : ` (${each.judgement.state})`)));
}

function named() {
  $('who').textContent = annotator;
  if (!annotator) { return $('login').showModal(); }
  try { localStorage.setItem(NAME, annotator); } catch { /* the page asks again after a reload */ }
  begin();
}

const PRESSED = {
  Enter: () => send('done'), s: () => send('skipped'), d: () => send('draft'), u: undo,
  '=': () => about.task === 'rank' && equal(), 0: () => about.task === 'rank' && allBad(), Backspace: () => about.task === 'rank' && back(),
  e: () => (about.task === 'rank' && !about.ranks_only || reviews()) && edit(),
  y: () => reviews() ? decide(record.review.proposal) : about.task === 'yes_no' && rate(entry.current, 1),
  n: () => reviews() ? decide('') : about.task === 'yes_no' && rate(entry.current, 0),
  ArrowDown: () => move(1), ArrowUp: () => move(-1),
};

function move(step) {
  entry.current = (entry.current + step + record.answers.length) % record.answers.length;
  update();
}

document.addEventListener('keydown', event => {
  const typing = event.target.matches('textarea, input:not([type=checkbox]), select');
  if ($('login').open || event.isComposing) { return; }
  if (typing || event.ctrlKey || event.metaKey || event.altKey) {
    if (event.key === 'Enter' && (event.ctrlKey || event.metaKey)) { send('done'); }
    if (event.key === 'Escape') { $('record').focus(); }
    return;
  }
  const chosen = event.key === 'Enter' && event.target.closest('.answer') && complete(); // Enter submits after a click on an answer
  const pressed = event.target.matches('button, summary, input') && ['Enter', ' '].includes(event.key) && !chosen;
  const arrows = event.key.startsWith('Arrow') && !['yes_no', 'scale'].includes(about.task);
  if (pressed || arrows || !entry && event.key !== 'u') { return; }
  const number = Number(event.key) - 1;
  const action = PRESSED[event.key] ?? (number >= 0 && (about.task === 'rank' && number < record.answers.length ? () => choose(number)
    : record.review?.classes[number] ? () => decide(record.review.classes[number])
    : about.task === 'scale' && number < about.scale ? () => rate(entry.current, number + 1) : undefined));
  if (action) {
    event.preventDefault();
    action();
  }
});
$('queue').onchange = load;
$('who').onclick = () => { $('name').value = annotator; $('login').showModal(); };
$('login').onclose = () => { annotator = $('name').value.trim() || annotator; named(); };
$('past').ontoggle = past;

$('board').hidden = !RUN;
$('board').search = location.search;
about = await insist('/annotate/task').catch(failure => {
  note('trouble', failure.message);
  throw failure;
});
$('raw').onchange = () => document.querySelectorAll('.reply').forEach(element => { reply(element.source, element); });
$('guidelines').textContent = about.guidelines;
$('guide').hidden = !about.guidelines;
$('keys').append(...[...KEYS[about.task], ...COMMON].filter(([key]) => key !== 'e' || !about.ranks_only).flatMap(([keys, meaning]) =>
  [make('dt', {}, ...keys.split(' ').map(textContent => make('kbd', { textContent }))), make('dd', { textContent: meaning })]));
setInterval(() => { if (!document.hidden && annotator && !record?.complete) { status(); } }, 10000);
named();
