// The form that starts a run. The server checks each change and returns the equivalent command line and the plan.
import { ask } from './client.js';
import { COLUMN_KEYS, ColumnChoice } from './columns.js';
import { make, withoutFlags } from './dom.js';
import { FormState, settingsOf } from './form-state.js';

const UPLOADED = ['data', 'preferences', 'demonstrations', 'prompts'];

/** The list of the server from which a setting can be picked. */
const PICKED = { model: 'models', teacher_model: 'models', ref_model: 'models', before: 'models', reward_base: 'models',
  reward_model: 'models', rater: 'raters',
  data: 'data', eval_data: 'data', preferences: 'data', demonstrations: 'data', prompts: 'data' };
/** The fields that nearly every run has, with their titles and explanations. Other fields have the names of their settings. */
const TITLES = { model: ['Model', 'A folder, or a name on the hub such as HuggingFaceTB/SmolLM2-135M-Instruct.'],
  data: ['Data', 'A table (CSV or Excel), JSON Lines or Parquet, or a name on the hub.'],
  preferences: ['Rated answers that you have'], prompts: ['Prompts'], rater: ['Who rates'], ratings: ['Answers to rate'], rounds: ['Rounds of rating'],
  demonstrations: ['Good answers that you have'], reward_model: ['Reward model that you have'], guidelines: ['Guidelines for raters'],
  annotators_per_record: ['Raters for each screen'], before: ['Model to compare with'], max_new_tokens: ['Longest answer, in tokens'] };
/** A part of a recorder's folder. It is added to the data, because a new model needs the original rows too. */
const RECORDER = /#(classes|replies)$/;
const EVERYDAY = ['train', 'rlhf', 'evaluate', 'annotate'];
const PAUSE = 300;

export class StartForm {
  /** started(run) is called with the name of the new run. */
  constructor(dialog, started) {
    this.dialog = dialog;
    this.started = started;
    this.state = new FormState({ ask, further: () => this.columns.settings(), changed: () => this.showCheck() });
  }

  /** Opens the form; about is a run whose settings are filled in. Without it, the last entries stay. */
  async open(about) {
    this.methods ??= await ask('board/methods');
    this.files = { ...await ask('board/files'), raters: ['people'] };
    if (about || !this.method) {
      const [named, ...words] = about?.form ? [about.form.method] : about?.command ?? [];
      const method = this.methods.some(each => each.name === named) ? named : 'train';
      this.state.fill(method, { ...about?.form?.settings, ...settingsOf(words) });
      this.build(method);
    } else { this.fields(); }
    this.dialog.showModal();
  }

  build(method) {
    const group = (label, everyday) => make('optgroup', { label }, ...this.methods.filter(each => EVERYDAY.includes(each.name) === everyday)
      .map(each => make('option', { value: each.name, textContent: `${each.name}: ${each.summary}` })));
    this.method = make('select', { onchange: () => this.fields() }, group('Usual', true), group('Single methods, with fixed defaults', false));
    this.method.value = method;
    this.name = make('input', { type: 'text', required: true, oninput: () => { this.isNamed = true; this.check(); } });
    this.isNamed = false;
    this.settings = make('div', { className: 'pair' });
    this.columns = new ColumnChoice(() => this.check());
    this.plan = make('section', { className: 'plan', 'aria-label': 'Plan', 'aria-live': 'polite', hidden: true });
    this.known = make('datalist', { id: 'known-settings' });
    this.more = make('input', { type: 'search', placeholder: 'Add a setting', 'aria-label': 'Add a setting', list: 'known-settings',
      onchange: () => this.add(), oninput: () => this.more.setCustomValidity('') });
    this.name.setAttribute('aria-label', 'Name');
    this.command = make('pre', { role: 'group', 'aria-label': 'Command line' });
    this.needed = make('span', { className: 'faint', role: 'status' });
    this.mistake = make('p', { className: 'mistake', role: 'alert' });
    this.go = make('button', { className: 'main', textContent: 'Start' });
    this.dialog.replaceChildren(make('form', { onsubmit: event => { event.preventDefault(); this.start(); }, onkeydown: event => this.enter(event) },
      make('h2', { id: 'form-title', textContent: 'Start a run' }),
      make('div', { className: 'pair' }, make('label', {}, 'Method', this.method), make('label', {}, 'Name', this.name)),
      this.settings, this.columns.element, this.plan, this.more, this.known,
      make('details', {}, make('summary', { className: 'faint', textContent: 'The same in a terminal' }), this.command),
      this.mistake, make('div', { className: 'end' }, make('div', { className: 'actions' }, this.needed, make('span', { className: 'space' }),
        make('button', { type: 'button', textContent: 'Cancel', onclick: () => this.dialog.close() }), this.go))));
    this.fields();
  }

  /** Enter in a text field never starts the run. */
  enter(event) {
    if (event.key !== 'Enter' || !event.target.matches('input[type=text], input[type=search]')) { return; }
    event.preventDefault();
    if (event.target === this.more) {
      this.add();
      this.more.reportValidity();
    }
  }

  /** Adds the setting that is typed as "threads" or "--threads 2". An unknown one keeps the run from starting. */
  add() {
    const [, name, value] = this.more.value.trim().match(/^-*([^\s=]*)[\s=]*(.*)$/);
    const key = name.replace(/-(?!.*\.)/g, '_');
    this.more.setCustomValidity(!key || this.state.property(key) ? '' : `The form has no setting ${key} for ${this.method.value}. Choose one from the list.`);
    if (!this.state.property(key)) { return; }
    this.more.value = '';
    const input = this.field(key).querySelector('[aria-describedby]');
    input.focus();
    input.value = this.state.values[key] ?? '';
    if (value) { this.state.values[key] = input.value = value; }
    this.check();
  }

  async fields() {
    const { state } = this;
    if (!this.isNamed) { this.name.value = `${this.method.value}-${new Date().toISOString().slice(0, 19).replace(/[:T]/g, '-')}`; }
    this.go.disabled = true;
    if (!await state.choose(this.method.value).catch(failure => this.report(failure))) { return; }
    this.known.replaceChildren(...state.offered.map(key => make('option', { value: key, textContent: state.property(key).description })));
    this.settings.replaceChildren();
    state.keys.forEach(key => this.field(key));
    this.check();
  }

  /** Adds a field for a setting, with its description and default. */
  field(key) {
    const there = this.settings.querySelector(`[data-key="${CSS.escape(key)}"]`);
    if (there) { return there; }
    this.state.add(key);
    const { description, type, enum: constants, default: usual } = this.state.property(key);
    const shown = this.method.value === 'train' || usual === undefined || Array.isArray(usual) && !usual.length ? '' : String(usual);
    const options = constants ?? (type === 'boolean' ? ['true', 'false'] : undefined);
    const change = event => { this.state.values[key] = event.target.value; this.check(); };
    const input = options ? make('select', { onchange: change }, make('option', { value: '', textContent: shown || 'automatic' }),
      ...options.filter(each => String(each) !== shown).map(each => make('option', { value: each, textContent: each })))
      : make('input', { type: 'text', placeholder: shown,  oninput: change });
    input.value = this.state.values[key] ?? '';
    input.setAttribute('aria-label', key);
    input.setAttribute('aria-describedby', 'about-' + key);
    const [title = key, about = description] = TITLES[key] ?? [];
    const label = make('label', { 'data-key': key, title: key }, title, ...this.picker(key, input), input, UPLOADED.includes(key) ? this.upload(key, input) : '',
      make('small', { id: 'about-' + key, textContent: about }));
    this.settings.append(label);
    return label;
  }

  /** Sends a file from the user's device to the board, and fills a field with its path. */
  upload(key, input) {
    const file = make('input', { type: 'file', 'aria-label': key === 'data' ? 'Upload a file' : `Upload ${key}`, onchange: async () => {
      const [chosen] = file.files;
      if (!chosen) { return; }
      input.value = '';
      const failure = await this.state.upload(key, chosen).catch(failure => failure);
      file.value = ''; // the same name can be chosen again, after a correction
      input.value = this.state.values[key];
      if (failure) { return this.report({ message: failure.message, param: key }); }
      input.dispatchEvent(new Event('input'));
    } });
    return file;
  }

  /** Shows a mistake below its field. Without a mistake, removes the last one. */
  report({ message = '', param } = {}) {
    const input = param === 'name' ? this.name
      : param && this.state.property(param) && this.field(param).querySelector('[aria-describedby]');
    this.dialog.querySelector('[aria-invalid]')?.removeAttribute('aria-invalid');
    if (input) { input.setAttribute('aria-invalid', 'true'); }
    (input || this.plan).after(this.mistake);
    this.mistake.textContent = withoutFlags(message.replace(`found ${input?.value}, expected`, 'expected'));
    this.needed.textContent = message ? `Check ${input ? param : 'the settings'}` : '';
  }

  /** A list of the models or files on the server, which fills a field. */
  picker(key, input) {
    const names = this.files[PICKED[key]] ?? [];
    if (!names.length) { return []; }
    const list = make('select', { 'aria-label': 'Choose ' + key, onchange: () => {
      const others = input.value.split(',').map(name => name.trim()).filter(name => name && name !== list.value);
      input.value = RECORDER.test(list.value) ? [...others, list.value].join(',') : list.value;
      input.dispatchEvent(new Event('input'));
    } }, make('option', { value: '', textContent: 'Choose, or type below' }), ...names.map(name => make('option', { value: name,
      textContent: RECORDER.test(name) ? `${name}: add the feedback of this recorder` : name })));
    const follow = () => { list.value = names.includes(input.value) ? input.value : ''; };
    input.addEventListener('input', follow);
    follow();
    return [list];
  }

  /** Shows the rows, and then the plan or what is wrong, after a short pause in typing. */
  check() {
    const { state } = this;
    clearTimeout(this.timer);
    state.name = this.name.value;
    state.touch();
    this.showCheck();
    this.timer = setTimeout(() => state.check(() => {
      const { filled } = state;
      const rows = filled.data ?? filled.preferences;
      return this.columns.load(rows ?? filled.prompts, state.method, state.schema.properties, !rows || COLUMN_KEYS.some(key => filled[key]));
    }), PAUSE);
  }

  showCheck() {
    const { missing, canStart, checked: { command = '', plan, failure } } = this.state;
    this.go.disabled = !canStart;
    this.command.textContent = command;
    if (!missing.length && !command && !failure) { return this.plan.classList.add('stale'); }
    this.report(failure);
    this.showPlan(failure || missing.length ? [] : plan ?? [{ text: 'planning the run …' }]);
    if (missing.length) { this.needed.textContent = `Still needed: ${missing.join(' and ')}`; }
    if (failure?.passes) { this.timer = setTimeout(() => this.dialog.open && this.check(), 10 * PAUSE); }
  }

  showPlan(lines) {
    const time = lines.find(line => /^(expected time|the whole pipeline takes)/.test(line.text));
    const item = ({ text, warning }) => !warning && text.includes('\n') ? make('li', { className: 'table' }, make('pre', { tabIndex: 0, textContent: text }))
      : make('li', { className: warning ? 'warning' : '', textContent: withoutFlags(text) });
    this.plan.classList.remove('stale');
    this.plan.hidden = !lines.length;
    if (time) { this.needed.textContent = time.text.replace(/^(?:expected time|the whole pipeline takes about) (.*?)( if| \().*/, 'About $1'); }
    this.plan.replaceChildren(make('h3', { textContent: 'Plan' }), make('ul', {}, ...lines.toSorted((a, b) => (b === time) - (a === time)).map(item)));
  }

  async start() {
    const run = await this.state.start();
    if (!run) { return; }
    this.isNamed = false;
    this.started(run);
    this.dialog.close();
  }
}
