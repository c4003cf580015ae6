// The annotation page. It draws the state of rating-state.js, and passes the rater's actions to it.
import { ask as request } from './client.js';
import { make } from './dom.js';
import { exact } from './exact.js';
import { RatingState } from './rating-state.js';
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



const ofRun = path => RUN ? `${path}${path.includes('?') ? '&' : '?'}run=${encodeURIComponent(RUN)}` : path;
const ask = (path, body) => request(ofRun(path), body);

const state = new RatingState({ ask, storage: localStorage, keys: { unsent: UNSENT, entry: DRAFT, refused: `${PLACE}hone-refused` },
  wait: () => new Promise(done => setTimeout(done, WAIT)), changed: part => ({ record: show, entry: update, status: progress, notes })[part]() });

/** Shows what went wrong here or what the server tells everybody, and the texts that it has refused. */
function notes() {
  $('news').textContent = Object.values(state.notes).filter(Boolean).join(' ');
  $('refused').replaceChildren(...state.refused.map(text => make('div', { className: 'card' },
    make('label', {}, 'This text of yours does not count', make('textarea', { value: text, readOnly: true, dir: 'auto' })),
    make('button', { textContent: 'Dismiss', onclick: () => state.dismiss(text) }))));
}

/** Whether the annotator writes the user's turn. */
const asks = () => state.about.task === 'tree' && [undefined, 'system', 'assistant'].includes(state.record.prompt.at(-1)?.role);

function show() {
  const next = state.record;
  showRound(next.item ? next.round : next.status.round);
  $('choices').hidden = Boolean(next.item || next.waiting || next.status.between_rounds);
  $('finish').hidden = !next.complete;
  $('take').hidden = !next.held || Boolean(state.queue);
  $('record').hidden = !next.item;
  $('between').hidden = !(next.status?.between_rounds || next.status?.result);
  const idle = idleText(next);
  if ($('idle').textContent !== idle) { $('idle').textContent = idle; } // screen readers say each change
  if (!next.item) { return; }
  $('record').replaceChildren(...view());
  if (state.writes) { $('text').focus(); } else { $('record').focus({ preventScroll: true }); }
  scrollTo(0, 0);
}

function showRound(round) {
  $('round').hidden = !round;
  if (!round) { return; }
  [$('title').textContent, $('purpose').textContent] = roundTitle(round);
  $('enough').textContent = finishLabel(round);
  $('enough').hidden = round.complete && !state.record.item;
  if (showRound.id !== round.id) { ask('annotate/task').then(describe, () => undefined); }
  showRound.id = round.id;
}

function idleText({ item, waiting, complete: ended, held, status: now }) {
  if (now?.between_rounds || now?.result) { return ''; }
  if (ended) { return `All answers are rated${now.left ? ' or skipped' : ''}.${RUN ? '' : ' The round also ends if nobody changes a rating for a while.'}`; }
  const { queue } = state;
  return item ? '' : waiting ? 'The model writes the next answers …'
    : queue ? `There are no ${queue === 'draft' ? 'drafts' : 'skipped records'}.`
      : held ? `No open records. Others have the last ${held === 1 ? 'one' : held} on their screens.`
        : `No open records. ${now.drafts ? 'Your drafts are left.' : now.left ? 'The rest needs other annotators.' : 'All are done.'}`;
}

const IMAGE = /(<image:[0-9a-f]{32}>)/g;

/** The texts and images of a message. */
function parts(content) {
  return content.split(IMAGE).flatMap((part, index) => index % 2 === 0 ? exact(part)
    : make('img', { src: ofRun(`annotate/image?tag=${encodeURIComponent(part)}`), alt: 'Image of the prompt' }));
}

const reply = text => make('div', { className: 'text reply', dir: 'auto' }, ...exact(text));

function turn({ role, content }) {
  const who = { user: 'Prompt', assistant: 'Model', system: 'System', tool: 'Tool' }[role] ?? role;
  return make('div', { className: 'turn' }, make('div', { className: 'who', textContent: who }),
    role === 'assistant' ? reply(content) : make('div', { className: 'text', dir: 'auto' }, ...parts(content)));
}

function question() {
  const { about, record } = state;
  if (state.reviews) { return about.question || reviewQuestion(record.review); }
  const several = record.answers.length > 1;
  return { rank: record.answers.length === 2 ? 'Which answer is better?' : 'Which answer is best, which is next?',
    write: 'Write the best answer.',
    tree: asks() ? `Write the user's ${record.prompt.length ? 'next message' : 'first prompt'}.` : 'Write the best answer.',
    yes_no: about.question || (several ? 'Which answers are good?' : 'Is this answer good?'),
    scale: about.question || `How good ${several ? 'are these answers' : 'is this answer'}, from 1 (bad) to ${about.scale} (very good)?` }[about.task];
}

/** The elements of a record. They are made anew after each change, except for the text field. */
function view() {
  const { record } = state;
  const field = make('textarea', { id: 'text', dir: 'auto', 'aria-label': asks() ? 'Written prompt' : 'Written answer',
    placeholder: asks() ? 'What a user would write' : state.writes
    ? 'The answer that the model should learn' : record.review?.classes.length ? 'The name of the class' : 'A better answer, which the model should learn',
  oninput: () => state.write(field.value) });
  const written = make('div', { id: 'written' }, field);
  const actions = make('div', { className: 'actions' });
  const answers = make('div', { className: 'answers', role: 'group', 'aria-label': 'Answers' });
  const order = make('span', { className: 'order', role: 'status' });
  update.parts = { answers, actions, written, field, order };
  field.value = update.text = state.entry.text;
  update();
  return [make('div', { className: 'card', hidden: !record.prompt.length }, ...record.prompt.map(turn)), make('p', { className: 'question' }, question(), order), answers, written,
    actions];
}

function update() {
  const { record, entry } = state;
  if (!entry) { return; }
  const { answers, actions, written, field } = update.parts;
  $('record').setAttribute('aria-busy', String(state.busy));
  written.hidden = !entry.writing;
  field.readOnly = state.busy;
  if (entry.text !== update.text && entry.text !== field.value) { field.value = entry.text; }
  update.text = entry.text;
  const focused = document.activeElement?.dataset?.name;
  answers.replaceChildren(...(state.reviews ? reviewCards(record, entry, { decide: right => state.decide(right), edit }) : record.answers.map(answer)));
  const button = (name, key, textContent, onclick, more = {}) =>
    make('button', { 'data-name': name, className: 'keyless', 'aria-keyshortcuts': key, onclick, ...more }, textContent + ' ',
      make('kbd', { 'aria-hidden': 'true', textContent: key }));
  actions.replaceChildren(
    button('submit', 'Enter', 'Submit', PRESSED.Enter, { className: 'main keyless', disabled: !state.isComplete }),
    ...(state.ranks ? [button('equal', '=', 'Equal', PRESSED['=']), button('bad', '0', 'All bad', PRESSED[0], { 'aria-pressed': String(entry.bad) }),
      button('edit', 'e', 'Write a better one', edit, { hidden: !state.improves })] : []),
    make('span', { className: 'space' }),
    button('undo', 'u', 'Undo', PRESSED.u), button('draft', 'd', 'Draft', PRESSED.d), button('skip', 's', 'Skip', PRESSED.s));
  update.parts.order.textContent = state.ranks ? told(entry) : state.reviews ? reviewResult(record.review, entry) : '';
  if (focused) { document.querySelector(`[data-name="${focused}"]`)?.focus(); }
}

/** The order so far: 2 > 1 = 3. */
function told(entry) {
  return entry.bad ? 'all bad' : entry.groups.map(group => group.map(place => place + 1).join(' = ')).join(' > ') + (entry.joined ? ' = …' : '');
}

function answer(text, place) {
  const { about, record, entry } = state;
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
  } else if (state.writes && state.isUnwritten) {
    head.append(make('button', { textContent: 'Begin with this', 'data-name': 'answer-' + place }));
  }
  if (state.improves && entry.writing && state.isUnwritten) {
    head.lastChild.before(make('button', { textContent: 'Correct this one', onclick: event => { event.stopPropagation(); improve(text); } }));
  }
  return make('article', { className: classes.filter(Boolean).join(' '), 'aria-label': `Answer ${place + 1}`, onclick: event => {
    if (getSelection().toString() || event.target.closest('.rates, a')) { return; } // somebody copies text
    if (about.task === 'rank') { state.choose(place); } else if (state.writes) { improve(text); } else { state.point(place); }
  } }, head, reply(text),
  text ? '' : make('div', { className: 'cut', textContent: 'This answer is empty.' }),
  record.truncated?.[place] ? make('div', { className: 'cut', textContent: 'Cut off at the length limit.'
    + (about.keep_truncated || record.round?.compares ? '' : ' It is not used as a good example, even if it wins.') }) : '',
  ...(rates ? [make('div', { className: 'rates', role: 'group', 'aria-label': `Label of answer ${place + 1}` }, ...rates.map(([name, value]) =>
    make('button', { textContent: name, 'aria-pressed': String(entry.scores[place] === value), 'data-name': `rate-${place}-${value}`,
      onclick: () => state.rate(place, value) })))] : []));
}

/** Opens the text field with the best answer, to improve it. */
function edit() {
  state.edit();
  const { field } = update.parts;
  if (state.reviews && !state.entry.text && !state.record.review.classes.length) { field.value = state.record.review.proposal; }
  field.focus();
}

function improve(text) {
  state.beginWith(text);
  update.parts.field.focus();
}

/** Ends the round. On the board, this also resumes a run that the board has started. */
const finish = round => state.alone(async () => {
  await ask('annotate/finish', { annotator: state.annotator, round });
  if (!ON_BOARD) { return state.show(await state.next()); }
  const run = (await request('board/runs')).runs.find(each => each.id === RUN);
  if (run?.controlled && run.state === 'rated') { await request('board/resume', { run: RUN }); }
  location.assign($('board').href);
});

function offerFinish() {
  const round = showRound.id;
  const known = state.status;
  if (!known.left) { return finish(round); }
  $('unrated').textContent = `${known.total - known.left} of ${known.total} records are done. All submitted ratings count.`;
  $('end').onclick = () => finish(round);
  $('confirm').showModal();
}

function progress() {
  const now = state.status;
  $('queue').value = state.queue;
  for (const id of ['progress', 'count', 'pairs']) { $(id).hidden = Boolean(now.between_rounds); }
  if (now.between_rounds || now.result) { $('between').replaceChildren(...betweenRounds(now)); }
  past();
  if (now.between_rounds) { return; }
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
  const latest = await state.latest().catch(failure => state.note('refusal', failure.message)) ?? [];
  $('latest').replaceChildren(...latest.map(each => make('li', {}, make('button', { textContent: each.prompt.at(-1)?.content.replace(IMAGE, '[image] ').slice(0, 80) || each.judgement.text.slice(0, 80) || '–',
    title: 'Open again', onclick: () => state.reopen(each.item) }), each.judgement.state === 'done' ? '' : ` (${each.judgement.state})`)));
}

function named(annotator) {
  $('who').textContent = annotator;
  if (!annotator) { return $('login').showModal(); }
  try { localStorage.setItem(NAME, annotator); } catch { /* the page asks again after a reload */ }
  state.begin(annotator);
}

const PRESSED = {
  Enter: () => state.send('done'), s: () => state.send('skipped'), d: () => state.send('draft'), u: () => state.undo(),
  '=': () => state.ranks && state.equal(), 0: () => state.ranks && state.allBad(), Backspace: () => state.ranks && state.back(),
  e: () => (state.improves || state.reviews) && edit(),
  y: () => state.reviews ? state.decide(state.record.review.proposal) : state.about.task === 'yes_no' && state.rate(state.entry.current, 1),
  n: () => state.reviews ? state.decide('') : state.about.task === 'yes_no' && state.rate(state.entry.current, 0),
  ArrowDown: () => state.point(state.entry.current + 1), ArrowUp: () => state.point(state.entry.current - 1),
};

document.addEventListener('keydown', event => {
  const { about, record, entry } = state;
  const typing = event.target.matches('textarea, input:not([type=checkbox]), select');
  if (document.querySelector('dialog[open]') || event.isComposing) { return; }
  if (typing || event.ctrlKey || event.metaKey || event.altKey) {
    if (event.key === 'Enter' && (event.ctrlKey || event.metaKey) && !event.repeat) { state.send('done'); }
    if (event.key === 'Escape') { $('record').focus(); }
    return;
  }
  // Enter submits after a click on a choice.
  const chosen = event.key === 'Enter' && event.target.closest('.answer, [data-name=bad], [data-name=equal]') && state.isComplete;
  const pressed = event.target.matches('button, summary, input') && ['Enter', ' '].includes(event.key) && !chosen;
  const arrows = event.key.startsWith('Arrow') && !['yes_no', 'scale'].includes(about.task);
  if (pressed || arrows || !entry && event.key !== 'u') { return; }
  const number = Number(event.key) - 1;
  const action = PRESSED[event.key] ?? (number >= 0 && (about.task === 'rank' && number < record.answers.length ? () => state.choose(number)
    : record.review?.classes[number] ? () => state.decide(record.review.classes[number])
    : about.task === 'scale' && number < about.scale ? () => state.rate(entry.current, number + 1) : undefined));
  if (action) {
    event.preventDefault();
    if (!event.repeat || event.key.startsWith('Arrow')) { action(); } // a held key would rate the next records
  }
});
$('queue').onchange = () => { state.queue = $('queue').value; state.load(); };
$('auto').onchange = () => { state.auto = $('auto').checked; };
$('who').onclick = () => { $('name').value = state.annotator ?? ''; $('login').showModal(); };
$('login').onclose = () => named($('name').value.trim() || state.annotator);
$('past').ontoggle = past;
$('enough').onclick = $('finish').onclick = () => state.refresh().then(offerFinish);
$('take').onclick = () => state.load('held');
$('undo').onclick = PRESSED.u;

/** Shows the guidelines and the keys. */
function describe(about) {
  state.about = about;
  $('guidelines').textContent = about.guidelines;
  $('guide').hidden = !about.guidelines;
  $('keys').replaceChildren(...[...KEYS[about.task], ...COMMON].filter(([key]) => key !== 'e' || !state.record?.round?.compares).flatMap(([keys, meaning]) =>
    [make('dt', {}, ...keys.split(' ').map(textContent => make('kbd', { textContent }))), make('dd', { textContent: meaning })]));
}

$('board').hidden = !ON_BOARD;
$('board').search = location.search;
describe(await state.insist('annotate/task').catch(failure => {
  state.note('trouble', failure.message);
  throw failure;
}));
state.auto = $('auto').checked;
notes();
setInterval(() => { if (!document.hidden && state.entry && !state.record.round) { state.refresh(); } }, 5 * WAIT);
setInterval(() => { if (state.entry && state.record.round) { state.refresh(); } }, WAIT); // another rater can end the round
named(localStorage.getItem(NAME));
for (;;) {
  await state.wait();
  if (state.record) { await state.poll(); }
}
