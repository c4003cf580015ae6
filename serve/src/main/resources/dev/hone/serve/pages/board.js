// The list of runs with their curves, completions, settings and logs. It is the whole of the board, and the jobs of the chat page.
import { Chart, groups } from './curves.js';
import { ask } from './client.js';
import { make, short } from './dom.js';
import { position, stageList, timeLeft } from './stages.js';
import { comparedAnswers, verdictParts } from './verdict.js';

const PAUSE = 2000;
const COLOURS = 8;
const MANY = 10;
const VIEWS = { curves: 'Curves', answers: 'Completions', about: 'Settings', log: 'Log' };

const ACTIVE = ['starting', 'running', 'stopping', 'waits_for_ratings', 'rated'];

/** Active runs first, and then the newest. */
const byActivity = (a, b) => ACTIVE.includes(b.state) - ACTIVE.includes(a.state) || (b.started || '9').localeCompare(a.started || '9');

const gigabytes = bytes => (bytes / 2 ** 30).toFixed(1) + ' GiB';

function ago(time) {
  const minutes = Math.round((Date.now() - time) / 60000);
  return time <= 0 ? '' : minutes < 1 ? 'now' : minutes < 60 ? `${minutes} min ago` : minutes < 48 * 60 ? `${Math.round(minutes / 60)} h ago`
    : `${Math.round(minutes / 1440)} days ago`;
}

/** Settings as one level of names: lora.rank instead of an object. */
function flat(settings, prefix = '', into = {}) {
  for (const [name, value] of Object.entries(settings ?? {})) {
    if (value && typeof value === 'object' && !Array.isArray(value) && Object.keys(value).length) {
      flat(value, `${prefix}${name}.`, into);
    } else { into[prefix + name] = typeof value === 'string' ? value : JSON.stringify(value); }
  }
  return into;
}

export class Board {
  /**
   * Options: listed(list) is called with each new list; jobs() returns {title, state, error, actions, run} by run, where run describes jobs that
   * have no metrics yet; actions(run) returns the buttons of a run as pairs of a name and a function;
   * again(about) opens the form with the settings of a run; empty() returns what a folder without runs shows.
   */
  constructor(root, options = {}) {
    this.options = options;
    this.runs = new Map();
    this.chosen = []; // {id, colour, data, version}; the last one is the one whose completions and log are shown
    this.charts = new Map();
    this.view = { smoothing: 0.6, across: 'step', find: '' };
    this.page = 'curves';
    this.expected = undefined;
    this.build(root);
    this.seen = new IntersectionObserver(entries => entries.forEach(entry => entry.target.chart.show(entry.isIntersecting)),
      { rootMargin: '200px' });
    this.poll();
  }

  build(root) {
    this.search = make('input', { type: 'search', placeholder: 'Find runs', 'aria-label': 'Find runs', oninput: () => this.list() });
    this.items = make('ul');
    this.toggle = make('button', { className: 'toggle', 'aria-expanded': 'false', onclick: () => {
      this.toggle.setAttribute('aria-expanded', String(this.side.classList.toggle('open')));
    } });
    this.side = make('section', { className: 'runs', 'aria-label': 'Runs' }, this.toggle, this.search, this.items);
    this.note = make('p', { className: 'note', role: 'status' });
    this.gone = make('p', { className: 'note', role: 'status' });
    this.failure = make('p', { className: 'failure', role: 'alert', hidden: true });
    this.verdict = make('div', { hidden: true });
    this.rated = make('div', { hidden: true });
    this.stages = make('section', { className: 'card', 'aria-label': 'Job', hidden: true });
    this.files = make('div', { className: 'bar files', role: 'status' });
    this.actions = make('div', { className: 'bar actions' });
    this.warnings = make('div', { className: 'warnings', hidden: true });
    this.tabs = make('div', { role: 'tablist', 'aria-label': 'View' }, ...Object.entries(VIEWS).map(([name, title]) =>
      make('button', { role: 'tab', textContent: title, id: 'tab-' + name, 'aria-controls': 'panel', onclick: () => this.open(name) })));
    this.tabs.onkeydown = event => {
      const step = { ArrowRight: 1, ArrowLeft: -1 }[event.key];
      if (!step) { return; }
      const names = Object.keys(VIEWS);
      this.open(names.at((names.indexOf(this.page) + step) % names.length));
      this.tabs.querySelector('[aria-selected=true]').focus();
    };
    const smoothing = make('input', { type: 'range', min: 0, max: 0.98, step: 0.02, value: this.view.smoothing,
      oninput: () => { this.view.smoothing = Number(smoothing.value); this.draw(); } });
    const across = make('select', { onchange: () => { this.view.across = across.value; this.draw(); } },
      make('option', { value: 'step', textContent: 'steps' }), make('option', { value: 'time', textContent: 'hours' }));
    const find = make('input', { type: 'search', placeholder: 'Find curves', 'aria-label': 'Find curves',
      oninput: () => { this.view.find = find.value.toLowerCase(); this.draw(); } });
    this.controls = make('div', { className: 'bar' }, make('label', {}, 'Smoothing', smoothing), make('label', {}, 'Over', across), find);
    this.key = make('div', { className: 'charts key' });
    this.others = make('div', { className: 'charts' });
    this.rest = make('details', { className: 'rest', open: true }, make('summary', { textContent: 'All other curves' }), this.others);
    this.curves = make('div', {}, this.key, this.rest);
    this.panel = make('div', { id: 'panel', role: 'tabpanel', tabIndex: 0 });
    this.main = make('section', { className: 'view', 'aria-label': 'Chosen runs' }, this.note, this.gone,
      make('div', { className: 'bar title' }, this.actions, this.files), this.stages, this.rated, this.verdict, this.failure, this.warnings, make('div', { className: 'bar' }, this.tabs, this.controls), this.panel);
    root.classList.add('board');
    root.replaceChildren(this.side, this.main);
    this.open('curves');
  }

  /** Chooses a run as soon as it is in the list. */
  expect(run) {
    this.expected = run;
    this.poll();
  }

  /** Screen readers only say what changes in an element that was there before. */
  say(text) { if (this.note.textContent !== text) { this.note.textContent = text; } }

  async poll() {
    clearTimeout(this.timer);
    try {
      if (!document.hidden && this.main.offsetParent !== null) { await this.refresh(); }
      this.say('');
    } catch (failure) {
      this.say(failure.passes ? `${failure.message} The page then goes on by itself.` : failure.message);
    }
    clearTimeout(this.timer);
    this.timer = setTimeout(() => this.poll(), PAUSE);
  }

  async refresh() {
    const list = await ask('board/runs');
    this.jobs = await this.options.jobs?.();
    this.options.listed?.(list);
    if (this.folder === undefined) { this.drawn = false; }
    this.folder = list.folder;
    const known = new Set(list.runs.map(run => run.id));
    this.jobs?.forEach((job, id) => { if (!known.has(id)) { list.runs.push({ ...job.run, id }); } });
    this.runs = new Map(list.runs.sort(byActivity).map(run => [run.id, run]));
    if (this.runs.has(this.expected)) {
      this.choose(this.expected, false);
      this.started = this.expected;
      this.expected = undefined;
    } else if (!this.chosen.length && this.runs.size) { this.choose(list.runs.find(run => !run.parent).id, false); }
    this.list();
    await this.load();
    if (this.runs.get(this.started)?.state === 'failed') {
      this.started = undefined;
      this.open('log');
    }
  }

  /** Fetches what changed of the chosen runs. */
  async load() {
    let changed = false;
    await Promise.all(this.chosen.map(async run => {
      const listed = this.runs.get(run.id);
      const stage = this.latestStage(listed);
      const version = [listed?.version, stage?.id, stage?.version].join();
      if (!listed || listed.version === 'none' || version === run.version) { return; }
      try {
        const [own, ofStage] = await Promise.all([run, stage].map(each => each && ask('board/curves?run=' + encodeURIComponent(each.id))));
        run.data = { ...own, ...ofStage, verdict: own.verdict, view: own.view, worse: own.worse, warnings: own.warnings };
        run.version = version;
        changed = true;
      } catch (failure) {
        if (failure.status !== 404) { throw failure; } // the next list has no such run
      }
    }));
    this.missing();
    if (changed || !this.drawn) { this.show(); }
  }

  stage(job, name) { return this.runs.get(job.id === '.' ? name : `${job.id}/${name}`); }

  /** A job shows the curves and the completions of its latest training. */
  latestStage(run) { return run?.job?.stages.map(({ name }) => this.stage(run, name)).findLast(stage => stage?.step); }

  /** The stages of the chosen job, or of the job that the chosen run belongs to. */
  showStages(run) {
    const owner = run?.job ? run : this.runs.get(run?.parent);
    const latest = this.latestStage(run);
    const signature = JSON.stringify([run?.id, owner?.job, owner?.state, latest?.id, this.runs.size]);
    this.stages.hidden = !owner;
    if (!owner || this.stages.signature === signature) { return; }
    this.stages.signature = signature;
    const focused = this.stages.contains(document.activeElement) && document.activeElement.textContent;
    const link = (textContent, target) => !target ? textContent
      : make('button', { textContent, 'aria-current': String(target === run), onclick: () => this.pick(target.id, false) });
    const summary = owner.state === 'finished' ? '' : [position(owner.job), timeLeft(owner.job)].filter(Boolean).join(', ');
    this.stages.replaceChildren(make('div', { className: 'bar' }, make('h2', { textContent: summary.replace(/^./, first => first.toUpperCase()) || 'Stages' }),
      owner !== run ? link('Whole job', owner) : latest ? make('span', { className: 'faint', textContent: `The curves are those of ${latest.id.split('/').at(-1)}.` }) : ''),
    stageList(owner.job, name => link(name, this.stage(owner, name))));
    [...this.stages.querySelectorAll('button')].find(button => button.textContent === focused)?.focus();
  }

  /** One calm message for all chosen runs whose folders have gone. */
  missing() {
    const gone = this.chosen.filter(run => !this.runs.has(run.id));
    const text = gone.length ? gone.map(run => run.id).join(', ') + (gone.length === 1 ? ' was' : ' were')
      + ' deleted or moved. The curves stay here until you close them.' : '';
    if (this.gone.dataset.text === text) { return; }
    this.gone.dataset.text = text;
    this.gone.replaceChildren(...!text ? [] : [text, make('button', { textContent: 'Close', onclick: () => {
      this.chosen = this.chosen.filter(run => this.runs.has(run.id));
      this.missing();
      this.list();
      this.show();
    } })]);
  }

  /** Shows a run alone, or adds it to the others or takes it away. */
  choose(id, together) {
    const there = this.chosen.find(run => run.id === id);
    const used = new Set(this.chosen.map(run => run.colour));
    const colour = Array.from({ length: COLOURS }, (_, i) => `--c${i}`).find(each => !used.has(each)) ?? `--c${this.chosen.length % COLOURS}`;
    const run = there ?? { id, colour: together ? colour : '--c0' };
    this.chosen = !together ? [run] : there ? this.chosen.filter(each => each !== there) : [...this.chosen, run];
    this.drawn = false;
  }

  pick(id, together) {
    this.choose(id, together);
    this.list();
    this.load();
  }

  /** The list of runs. Elements stay, so that the focus does. */
  list() {
    const find = this.search.value.toLowerCase();
    const listed = run => find || !run.parent || this.chosen.some(each => each.id === run.id);
    const shown = [...this.runs.values()].filter(run => listed(run) && [run.id, run.kind, run.method, run.model].join(' ').toLowerCase().includes(find));
    const former = new Map([...this.items.children].map(item => [item.run, item]));
    const items = shown.map(run => this.item(run, former.get(run.id)));
    if (items.length !== this.items.children.length || items.some((item, i) => this.items.children[i] !== item)) {
      this.items.replaceChildren(...items);
    }
    this.toggle.textContent = this.chosen.length ? `Runs: ${this.chosen.map(run => this.name(run.id)).join(', ')}` : 'Runs';
    this.search.hidden = this.runs.size < MANY && ![...this.runs.values()].some(run => run.parent);
    this.control(this.runs.get(this.chosen.at(-1)?.id));
  }

  /** What can be done with the chosen run, and why it failed. */
  control(run) {
    this.showFiles(run);
    this.showStages(run);
    this.showRated(run);
    const told = this.jobs?.get(run?.id);
    const error = told?.error ?? run?.error ?? '';
    this.failure.hidden = !error;
    if (this.failure.textContent !== error) { this.failure.textContent = error; }
    const actions = told?.actions ?? (run && this.options.actions?.(run)) ?? [];
    const signature = JSON.stringify([run?.id, actions]);
    this.actions.hidden = !run;
    if (this.actions.dataset.signature === signature) { return; }
    this.actions.dataset.signature = signature;
    this.actions.replaceChildren(...!run ? [] : [make('b', { textContent: this.name(run.id) }), ...actions.map(([textContent, act]) =>
      make('button', { textContent, onclick: () => act().then(() => this.poll(), failure => this.refused(failure)) }))]);
  }

  /** The links to a run's reports and exported files, and the messages of its export. */
  showFiles({ id, downloads = [], export: exported } = {}) {
    const signature = JSON.stringify([id, downloads, exported]);
    if (this.files.signature === signature) { return; }
    this.files.signature = signature;
    const links = downloads.map(name =>
      make('a', { href: 'board/download?' + new URLSearchParams({ run: id, name }), download: name, textContent: name }));
    this.files.replaceChildren(...(exported?.state === 'running' ? ['Writing the GGUF file …'] : links));
    if (exported?.state === 'finished') { this.files.append(make('pre', { className: 'faint', textContent: exported.log })); }
    if (exported?.state === 'failed') { this.files.append(make('pre', { className: 'failure', textContent: 'The export failed.\n' + exported.log })); }
  }

  /** The ratings that a run waits for, or the result of a blind comparison. */
  showRated({ state, open, controlled, blind } = {}) {
    const [match] = blind?.comparisons ?? [];
    const [title, ...lines] = match ? [match.headline, ...blind.notes]
      : open ? [`${open} ${open === 1 ? 'screen waits' : 'screens wait'} for ratings.`, 'Each rating is stored at once, so you can pause.']
        : state === 'rated' ? ['The round of ratings is complete.', controlled ? 'Press Continue.' : "Repeat the run's command with --resume."] : [];
    this.rated.hidden = !title;
    if (this.rated.textContent === [title, ...lines].join('')) { return; }
    this.rated.className = title ? 'card verdict ' + (['better', 'worse'].find(each => each === match?.verdict) ?? '') : '';
    this.rated.replaceChildren(...(title ? [make('h2', { textContent: title }), ...lines.map(textContent => make('p', { textContent }))] : []));
  }

  showVerdict(run) {
    const found = this.runs.get(run?.id)?.state === 'finished' ? run.data?.verdict : undefined;
    this.verdict.hidden = !found?.headline;
    if (this.verdict.hidden || this.verdict.shown === found) { return; }
    this.verdict.shown = found;
    this.verdict.className = 'card verdict ' + (found.verdict ?? '');
    this.verdict.replaceChildren(...verdictParts(run.data, () => {
      this.open('answers');
      this.panel.focus();
    }));
  }

  /** Shows why an action was refused, until the next one or another run is chosen. */
  refused(failure) {
    this.actions.querySelector('.mistake')?.remove();
    this.actions.append(make('span', { className: 'mistake', role: 'alert', textContent: failure.message }));
  }

  name(id) { return this.jobs?.get(id)?.title ?? (id === '.' ? this.folder.split(/[\\/]/).at(-1) : id); }

  item(run, former) {
    const chosen = this.chosen.find(each => each.id === run.id);
    const told = this.jobs?.get(run.id);
    const state = told?.state ?? run.state;
    const signature = JSON.stringify([run, chosen?.colour, told, ago(run.changed)]);
    if (former?.signature === signature) { return former; }
    const item = former ?? make('li');
    const focused = item.contains(document.activeElement) ? document.activeElement.tagName : '';
    const live = state === 'running' || state === 'starting';
    const name = this.name(run.id);
    item.run = run.id;
    item.signature = signature;
    item.className = chosen ? 'chosen' : '';
    item.style.setProperty('--own', `var(${chosen?.colour ?? '--accent'})`);
    item.replaceChildren(
      make('input', { type: 'checkbox', checked: Boolean(chosen), 'aria-label': 'Compare ' + name, title: 'Compare with other runs',
        onchange: () => this.pick(run.id, true) }),
      make('div', {}, make('button', { onclick: () => this.pick(run.id, false) }, make('span', { className: 'name', textContent: name }),
        make('span', { className: 'line' }, make('span', { className: 'state ' + state, textContent: state.replaceAll('_', ' ') }),
          run.verdict ? make('b', { className: 'outcome ' + run.verdict, textContent: run.verdict }) : '',
          ...[run.kind ?? run.method, run.step && !run.figure ? `step ${run.step.toLocaleString('en')}` : ''].filter(Boolean)
            .map(textContent => make('span', { textContent }))),
        make('span', { className: 'line' }, run.figure ? make('span', { textContent: run.figure }) : '',
          ...Object.entries(run.values).slice(0, run.figure ? 0 : 1).map(([metric, value]) =>
          make('span', { textContent: `${metric.replace(/^.*\//, '')} ${short(value)}` })),
        ...(run.job && state !== 'finished' ? [position(run.job), timeLeft(run.job)] : []).filter(Boolean).map(textContent => make('span', { textContent })),
        live ? '' : make('span', { textContent: ago(run.changed) }),
        ...(run.memory ? [make('span', { textContent: `${gigabytes(run.memory.now)}, at most ${gigabytes(run.memory.peak)}`,
          title: 'Memory of the process, without the memory of a GPU' })] : []))),
      live && run.share >= 0 ? make('progress', { value: run.share, 'aria-label': 'Progress' }) : ''));
    if (focused) { item.querySelector(focused.toLowerCase())?.focus(); }
    return item;
  }

  open(page) {
    this.page = page;
    [...this.tabs.children].forEach(tab => {
      const open = tab.id === 'tab-' + page;
      tab.setAttribute('aria-selected', String(open));
      tab.tabIndex = open ? 0 : -1;
    });
    this.panel.setAttribute('aria-labelledby', 'tab-' + page);
    this.controls.hidden = page !== 'curves';
    this.show();
  }

  show() {
    this.drawn = true;
    this.showVerdict(this.chosen.at(-1));
    const runs = this.chosen.filter(run => run.data);
    const warnings = runs.flatMap(run => run.data.warnings.map(text => (this.chosen.length > 1 ? this.name(run.id) + ': ' : '') + text));
    this.warnings.hidden = !warnings.length;
    this.warnings.replaceChildren(make('b', { textContent: 'Warnings' }), make('ul', {}, ...warnings.map(textContent => make('li', { textContent }))));
    if (!this.chosen.length) {
      this.panel.replaceChildren(make('div', { className: 'empty' }, ...(this.options.empty?.() ?? [this.folder === undefined ? ''
        : `There are no runs in ${this.folder} yet. They appear here as soon as they write metrics.`])));
      return;
    }
    if (this.page === 'curves' && !runs.some(run => Object.keys(run.data.curves).length)) {
      const { state, method } = this.runs.get(this.chosen.at(-1).id) ?? {};
      const curveless = state === 'finished' || method === 'evaluate';
      const textContent = method === 'annotate' ? 'A comparison has no curves.'
        : curveless ? 'This run has no curves. Its report has the details.' : 'There are no metrics yet. Curves appear with the first steps.';
      this.panel.replaceChildren(make('p', { className: 'empty', textContent }));
    } else if (this.page === 'curves') {
      if (this.panel.firstChild !== this.curves) { this.panel.replaceChildren(this.curves); }
      this.draw();
    } else { this.details(); }
  }

  draw() {
    const runs = this.chosen.filter(run => run.data).map(run => ({ ...run, id: this.name(run.id) }));
    const wanted = groups(runs).filter(chart => `${chart.title} ${chart.plain?.title ?? ''}`.toLowerCase().includes(this.view.find));
    const titles = new Set(wanted.map(chart => chart.title));
    for (const [title, chart] of this.charts) {
      if (!titles.has(title)) {
        this.seen.unobserve(chart.element);
        chart.close();
        chart.element.remove();
        this.charts.delete(title);
      }
    }
    for (const [key, place] of [[true, this.key], [false, this.others]]) {
      const own = wanted.filter(chart => chart.key === key).map(each => {
        const chart = this.charts.get(each.title) ?? new Chart(each.title, each.plain);
        if (!this.charts.has(each.title)) { this.charts.set(each.title, chart); }
        return [each, chart];
      });
      own.forEach(([, chart], i) => {
        if (place.children[i] !== chart.element) { place.insertBefore(chart.element, place.children[i] ?? null); }
      });
      own.forEach(([each, chart]) => {
        this.seen.observe(chart.element);
        chart.set(each, runs, this.view);
      });
    }
    this.rest.hidden = !this.others.children.length;
  }

  /** The other tabs read what they show when they are opened or the run changes. */
  async details() {
    const page = this.page;
    const runs = [...this.chosen];
    const get = (what, run) => ask(`board/${what}?run=${encodeURIComponent(run.id)}`).catch(() => undefined);
    const last = runs.at(-1);
    const content = page === 'answers' ? this.answers((await get('answers', this.latestStage(this.runs.get(last.id)) ?? last))?.answers ?? [], last)
      : page === 'log' ? this.log((await get('about', last))?.log, last)
        : this.settings((await Promise.all(runs.map(async run => [run, await get('about', run)]))).filter(([, about]) => about));
    if (page === this.page) { this.panel.replaceChildren(...content); }
  }

  log(text, run) {
    return [text ? make('pre', { className: 'card', textContent: text })
      : make('p', { className: 'empty', textContent: `${this.name(run.id)} has no log here. Runs that were started in a terminal write their messages there.` })];
  }

  answers(rows, run) {
    const compared = comparedAnswers(run.data);
    if (!rows.length && compared.length) { return compared; }
    if (!rows.length) {
      return [make('p', { className: 'empty', textContent: `${this.name(run.id)} has no completions. The verdict adds some at the end, and runs on rewards with every step.` })];
    }
    const order = make('select', { 'aria-label': 'Order', onchange: () => fill() }, ...['newest', 'best', 'worst']
      .map(textContent => make('option', { textContent })));
    order.value = this.order ?? 'newest';
    const list = make('div', { className: 'answers' });
    const worth = row => typeof row.reward === 'number' ? row.reward : -Infinity;
    const fill = () => {
      this.order = order.value;
      const sorted = order.value === 'newest' ? rows : rows.toSorted((a, b) => (order.value === 'best' ? 1 : -1) * (worth(b) - worth(a)));
      list.replaceChildren(...sorted.map(row => this.answer(row)));
    };
    fill();
    return [...compared,
      make('div', { className: 'bar' }, make('label', {}, `Latest completions${this.chosen.length > 1 ? ' of ' + this.name(run.id) : ''}, `, order, ' first')), list];
  }

  answer(row) {
    const numbers = Object.entries({ reward: row.reward, ...(Object.keys(row.rewards ?? {}).length > 1 ? row.rewards : {}),
      advantage: row.advantage, kl: row.kl }).filter(([, value]) => value != null);
    const turns = Array.isArray(row.turns) ? row.turns : [];
    return make('article', { className: 'card answer' },
      make('div', { className: 'numbers' }, make('span', { textContent: `step ${row.step}` }),
        ...numbers.map(([name, value]) => make('span', {}, name + ' ', make('b', { textContent: short(value) }))),
        make('span', { textContent: String(row.stop ?? '').replaceAll('_', ' ') })),
      make('div', { className: 'text asked', dir: 'auto', textContent: row.prompt ?? '' }),
      ...(turns.length ? turns.map(turn => this.turn(turn)) : [make('div', { className: 'text', dir: 'auto', textContent: row.completion ?? '' })]));
  }

  /** A message of an episode. Only the sampled text of the policy is trained. */
  turn({ role, name, text, content, tool_calls: calls, weight }) {
    const trained = role === 'assistant' && weight !== 0;
    const shown = text ?? [content, ...(calls ?? []).map(call => `${call.function?.name} ${JSON.stringify(call.function?.arguments)}`)].filter(Boolean).join('\n');
    return make('div', { className: trained ? 'turn trained' : 'turn' },
      make('div', { className: 'who', textContent: [role, name].filter(Boolean).join(' ') + (trained ? ' · trained' : '') }),
      make('div', { className: 'text', dir: 'auto', textContent: shown }));
  }

  settings(all) {
    if (!all.length) { return [make('p', { className: 'empty', textContent: 'There are no settings yet.' })]; }
    const values = all.map(([, about]) => flat(about.settings));
    const names = [...new Set(values.flatMap(Object.keys))];
    const differs = name => new Set(values.map(each => each[name])).size > 1;
    const everything = make('input', { type: 'checkbox', checked: all.length === 1, onchange: () => fill() });
    const body = make('tbody');
    const fill = () => body.replaceChildren(...names.filter(name => everything.checked || differs(name)).map(name =>
      make('tr', {}, make('th', { scope: 'row', textContent: name }), ...values.map(each =>
        make('td', { className: differs(name) ? 'other' : '', textContent: each[name] ?? '' })))));
    fill();
    const heads = all.map(([run, about]) => make('th', { scope: 'col' }, this.name(run.id), ' ',
      ...(this.options.again && (about.form || about.command?.length) ? [make('button', { textContent: 'Start again with changes',
        'aria-label': `Start again with changes: ${this.name(run.id)}`, onclick: () => this.options.again(about) })] : [])));
    return [...(all.length > 1 ? [make('div', { className: 'bar' }, make('label', {}, everything, 'Also equal settings'))] : []),
      make('div', { className: 'card scroll' }, make('table', {}, make('thead', {}, make('tr', {}, make('th'), ...heads)), body)),
      ...all.map(([, about]) => make('p', { className: 'faint path', textContent: `Folder: ${about.folder}` + (about.report ? ', with report.html' : '') }))];
  }
}
