// The annotation page. What an annotator enters is kept in the browser until the server has stored it.
import { make, ask as request } from './dom.js';
import { markdown } from './markdown.js';
import { reviewCards, reviewQuestion, reviewResult } from './review.js';
import { betweenRounds, finishLabel, roundTitle } from './round.js';

const $ = id => document.getElementById(id);
const NAME = 'hone-annotator';
const RUN = new URLSearchParams(location.search).get('run'); // the run whose answers are rated on the board
const ON_BOARD = RUN && !new URLSearchParams(location.search).has('rater'); // a rater's key does not open the board
const PLACE = location.pathname.replace(/\/[^/]*$/, ''); // pages below different paths of a proxy share the browser's storage
const UNSENT = PLACE + (RUN ? `hone-run/${encodeURIComponent(RUN)}/unsent` : 'hone-unsent'); // judgements that the server has not confirmed, each under a key of its own
const DRAFT = `${PLACE}hone-draft-`;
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
let known = {}; // the latest status
let busy = false;
const notes = { trouble: [], refusal: [], server: [] };

const ofRun = path => RUN ? `${path}${path.includes('?') ? '&' : '?'}run=${encodeURIComponent(RUN)}` : path;
const ask = (path, body) => request(ofRun(path), body);

/** Shows what went wrong here, or what the server tells everybody. Trouble stays until a request succeeds, and a refusal until the next action. */
function note(kind, ...parts) {
  if (notes[kind].join() === parts.join()) { return; }
  notes[kind] = parts;
  $('news').replaceChildren(...Object.values(notes).find(each => each.length) ?? []);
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
        note('trouble', `Your login has ended. ${kept}`, make('a', { href: './', target: '_blank', textContent: 'Log in again' }), '; then this page goes on.');
      } else if (failure.status < 500 && ![408, 429].includes(failure.status)) {
        throw failure;
      } else { note('trouble', `The server does not answer${known.between_rounds ? ': the run has ended or was interrupted' : ''}. ${kept}The page goes on as soon as it does.`); }
      await new Promise(done => setTimeout(done, WAIT));
    }
  }
}

const writes = () => about.task === 'write' || about.task === 'tree';

/** Whether a rater can add a better answer. A comparison trains nothing. */
const improves = () => about.task === 'rank' && !record.round?.compares;

const reviews = () => about.task === 'review';

/** Whether the annotator writes the user's turn. */
const asks = () => about.task === 'tree' && [undefined, 'system', 'assistant'].includes(record.prompt.at(-1)?.role);

function blank() {
  return { groups: [], joined: false, bad: false, text: '', scores: record.answers.map(() => null), current: 0, since: Date.now() };
}

function keep() { keepAs(DRAFT + annotator + '-' + record.item, entry); }

/** Shows a record, with what was entered for it before a reload or an undo. */
function show(next) {
  if (next.item && next.annotator !== annotator) { // the name has changed meanwhile, and each name has its own order
    record = entry = undefined;
    setTimeout(load);
    return;
  }
  record = next;
  showRound(next.item ? next.round : next.status.round);
  $('between').hidden = !next.status?.between_rounds;
  $('choices').hidden = Boolean(next.item || next.waiting || next.status.between_rounds);
  $('finish').hidden = !next.complete;
  $('take').hidden = !next.held || Boolean($('queue').value);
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
    show.timer = setTimeout(poll, WAIT);
  }
}

/** Asks for a record while none is shown. After the result, the server may end, and come back for another round. */
async function poll() {
  if (record?.item) { return; }
  if (known.result) { await status(); }
  const shown = record;
  const found = !known.result && !busy && await next().catch(failure => note('trouble', failure.message));
  if (found && record === shown && !busy) { show(found); }
  if (record?.item) { return status(); }
  clearTimeout(show.timer);
  show.timer = setTimeout(poll, WAIT);
}

function showRound(round) {
  $('round').hidden = !round;
  if (!round) { return; }
  [$('title').textContent, $('purpose').textContent] = roundTitle(round);
  $('enough').textContent = finishLabel(round);
  $('enough').hidden = round.complete && !record.item;
  if (showRound.id !== round.id) { ask('annotate/task').then(describe, () => undefined); }
  showRound.id = round.id;
}

function idleText({ item, waiting, complete: ended, held, status: now }) {
  if (now?.between_rounds) { return ''; }
  if (ended) { return `All answers are rated${now.left ? ' or skipped' : ''}.${RUN ? '' : ' The round also ends if nobody changes a rating for a while.'}`; }
  const queue = $('queue').value;
  return item ? '' : waiting ? 'The model writes the next answers …'
    : queue ? `There are no ${queue === 'draft' ? 'drafts' : 'skipped records'}.`
      : held ? `No open records. Others have the last ${held === 1 ? 'one' : held} on their screens.`
        : `No open records. ${now.drafts ? 'Your drafts are left.' : now.left ? 'The rest needs other annotators.' : 'All are done.'}`;
}

const IMAGE = /(<image:[0-9a-f]{32}>)/g;

/** The texts and images of a message. */
function parts(content) {
  return content.split(IMAGE).map((part, index) => index % 2 === 0 ? part
    : make('img', { src: ofRun(`annotate/image?tag=${encodeURIComponent(part)}`), alt: 'Image of the prompt' }));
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
  return { rank: record.answers.length === 2 ? 'Which answer is better?' : 'Which answer is best, which is next?',
    write: 'Write the best answer.',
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
      button('edit', 'e', 'Write a better one', edit, { hidden: !improves() })] : []),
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
  const tie = entry.groups[0]?.length === record.answers.length;
  const placed = tie ? 'equal' : record.answers.length === 2 ? ['better', 'worse'][rank] : rank === 0 ? 'best' : `place ${rank + 1}`;
  const classes = ['card', 'answer', rank === 0 && !tie && !entry.bad ? 'best' : '', entry.bad ? 'bad' : '',
    rates && record.answers.length > 1 && place === entry.current ? 'current' : ''];
  const head = make('div', { className: 'head' }, make('span', {}, 'Answer ' + (place + 1)));
  if (about.task === 'rank') {
    head.append(make('button', { 'data-name': 'answer-' + place, className: rank >= 0 || entry.bad ? 'place' : '',
      'aria-label': `Answer ${place + 1}: ` + (entry.bad ? 'bad' : rank >= 0 ? `place ${rank + 1}` : 'choose as the next best'),
      textContent: entry.bad ? 'bad' : rank >= 0 ? placed : 'choose' }));
  } else if (writes()) {
    head.append(make('button', { textContent: 'Begin with this', 'data-name': 'answer-' + place }));
  }
  if (improves() && !update.parts.written.hidden && (!entry.text || record.answers.includes(entry.text))) {
    head.lastChild.before(make('button', { textContent: 'Correct this one', onclick: event => { event.stopPropagation(); improve(text); } }));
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
  if ($('auto').checked && complete() && update.parts.written.hidden) { send('done'); }
}

/** Places an answer after the others, or takes it and all later ones back. The last one needs no choice. */
function choose(place) {
  const at = entry.groups.findIndex(group => group.includes(place));
  entry.bad = false;
  if (record.answers.length === 2) { // a second choice of the winner takes it back
    entry.groups = at === 0 && entry.groups.length === 2 ? [] : [[place], [1 - place]];
    entry.joined = false;
  } else if (at >= 0) {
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
  update();
  update.parts.field.focus();
}

function improve(text) {
  entry.text = update.parts.field.value = text;
  changed();
  update.parts.field.focus();
}

/** A written answer without a ranking says only that it is better than the others. */
const onlyWritten = () => improves() && !entry.bad && !entry.groups.length && Boolean(entry.text.trim()) && !record.answers.includes(entry.text.trim());

function complete() {
  return about.task === 'rank' ? entry.bad || onlyWritten() || !entry.joined && entry.groups.flat().length === record.answers.length
    : writes() ? Boolean(entry.text.trim()) : entry.scores.every(score => score !== null);
}

/** Runs one request at a time, and shows what went wrong. */
async function alone(work) {
  if (busy) { return; }
  busy = true;
  note('refusal');
  try {
    await work();
  } catch (failure) { note('refusal', failure.message); } finally { busy = false; }
}

function send(state) {
  if (busy || !record?.item || state === 'done' && !complete()) { return; }
  const judgement = { id: crypto.randomUUID?.() ?? `${Date.now()}-${Math.random()}`, annotator: record.annotator, item: record.item, state,
    replaces: record.replaces, groups: state === 'done' && onlyWritten() ? [record.answers.map((_, i) => i)] : entry.groups,
    all_bad: entry.bad, text: entry.text, scores: ['yes_no', 'scale', 'review'].includes(about.task) ? entry.scores : [],
    seconds: (Date.now() - entry.since) / 1000, queue: $('queue').value };
  const key = UNSENT + '-' + judgement.id;
  keepAs(key, judgement);
  alone(async () => {
    try {
      show(await deliver(key, judgement));
    } catch (failure) {
      if ([404, 409].includes(failure.status)) { show(await next()); } // the record has gone, or another window has rated it
      throw failure;
    }
  }).then(status);
}

/** Sends a judgement until the server has stored it. It has an id, so that it counts once, even if two windows send it. */
async function deliver(key, judgement) {
  try {
    const answer = await insist('annotate/judge', () => judgement, 'This record is kept in the browser. ');
    localStorage.removeItem(DRAFT + judgement.annotator + '-' + judgement.item);
    return answer;
  } catch (failure) { // the stored rating shows when the record is opened again; a written answer is kept
    if (failure.status === 409) { keepAs(DRAFT + judgement.annotator + '-' + judgement.item, judgement.text ? { text: judgement.text } : {}); }
    throw failure;
  } finally { localStorage.removeItem(key); }
}

const next = queue => insist('annotate/next', () => ({ annotator, queue: queue ?? $('queue').value }));
const load = () => alone(async () => show(await next()));
const undo = () => alone(async () => { show(await ask('annotate/undo', { annotator })); note('trouble'); }).then(status);

/** Ends the round. On the board, this also resumes a run that the board has started. */
const finish = round => alone(async () => {
  await ask('annotate/finish', { annotator, round });
  if (!ON_BOARD) { return show(await next()); }
  const run = (await request('board/runs')).runs.find(each => each.id === RUN);
  if (run?.controlled && run.state === 'rated') { await request('board/resume', { run: RUN }); }
  location.assign($('board').href);
});

function offerFinish() {
  const round = showRound.id;
  if (!known.left) { return finish(round); }
  $('unrated').textContent = `${known.total - known.left} of ${known.total} records are done. All submitted ratings count.`;
  $('end').onclick = () => finish(round);
  $('confirm').showModal();
}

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
  const now = await ask('annotate/status?annotator=' + encodeURIComponent(annotator)).catch(() => undefined);
  if (!now) { return; }
  progress(now);
  if (!record?.item || record.round?.id === now.round?.id) { return; }
  if (entry.text || entry.bad || entry.groups.length) {
    note('server', 'This round is not open now. Submit your rating to store it.');
  } else { load(); }
}

function progress(now) {
  const same = JSON.stringify(known) === JSON.stringify(now);
  known = now;
  for (const id of ['progress', 'count', 'pairs']) { $(id).hidden = Boolean(now.between_rounds); }
  note('server', ...(now.news ? [now.news] : []));
  if (same) { return; }
  if (now.between_rounds) { return $('between').replaceChildren(...betweenRounds(now)); }
  $('undo').hidden = !(now.mine + now.skipped + now.drafts);
  $('progress').max = now.total || 1;
  $('progress').value = now.total - now.left;
  $('count').textContent = `${now.total - now.left} of ${now.total} done, ${now.mine} by you`;
  $('pairs').textContent = now.pairs && !now.round ? `${now.pairs} ${now.pairs === 1 ? 'pair' : 'pairs'}` : '';
  $('queue').options[1].textContent = `my drafts (${now.drafts})`;
  $('queue').options[2].textContent = `skipped records (${now.skipped})`;
  const { agreement } = now;
  $('people').replaceChildren(make('table', {}, ...now.annotators.toSorted((a, b) => b.done - a.done).map(({ name, done }) =>
    make('tr', {}, make('td', { textContent: name }), make('td', { textContent: done })))),
  make('p', { className: 'faint', textContent: agreement ? `Agreement: ${(100 * agreement.share).toFixed(0)} % of ${agreement.compared} labels`
    + (agreement.alpha === null ? '' : `, Krippendorff's alpha ${agreement.alpha.toFixed(2)}`)
    : 'Agreement is measured as soon as two people have the same record.' }));
}

async function past() {
  if (!$('past').open) { return; }
  const { latest } = await ask('annotate/latest?annotator=' + encodeURIComponent(annotator));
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
  e: () => (improves() || reviews()) && edit(),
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
  if (document.querySelector('dialog[open]') || event.isComposing) { return; }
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
$('enough').onclick = $('finish').onclick = () => status().then(offerFinish);
$('take').onclick = () => alone(async () => show(await next('held')));
$('undo').onclick = undo;

/** Shows the guidelines and the keys. */
function describe(task) {
  about = task;
  $('guidelines').textContent = about.guidelines;
  $('guide').hidden = !about.guidelines;
  $('keys').replaceChildren(...[...KEYS[about.task], ...COMMON].filter(([key]) => key !== 'e' || !record?.round?.compares).flatMap(([keys, meaning]) =>
    [make('dt', {}, ...keys.split(' ').map(textContent => make('kbd', { textContent }))), make('dd', { textContent: meaning })]));
}

$('board').hidden = !ON_BOARD;
$('board').search = location.search;
describe(await insist('annotate/task').catch(failure => {
  note('trouble', failure.message);
  throw failure;
}));
$('raw').onchange = () => document.querySelectorAll('.reply').forEach(element => { reply(element.source, element); });
setInterval(() => { if (!document.hidden && record?.item && !record.round) { status(); } }, 5 * WAIT);
setInterval(() => { if (record?.item && record.round) { status(); } }, WAIT); // another rater can end the round
named();
