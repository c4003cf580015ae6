// The form that starts a run. The server checks each change and returns the equivalent command line and the plan.
import { COLUMN_KEYS, ColumnChoice } from './columns.js';
import { ask, make, withoutFlags } from './dom.js';

/** Settings that most runs of a method have, in this order; all others can be added. */
const USUAL = ['model', 'data', 'reward', 'teacher_model', 'learning_rate', 'num_train_epochs', 'train_mode'];
const USUAL_OF = { train: ['model', 'data'], evaluate: ['model', 'data', 'before', 'reward'],
  annotate: ['model', 'before', 'data', 'max_new_tokens'],
  rlhf: ['model', 'prompts', 'rater', 'ratings', 'rounds', 'preferences', 'demonstrations', 'reward_model'] };
const REQUIRED = ['model', 'data'];
const UPLOADED = ['data', 'preferences', 'demonstrations', 'prompts'];
const OWN = new Set(['out', 'output_dir', 'resume', 'resume_from_checkpoint', 'overwrite', 'overwrite_output_dir']);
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
    this.values = {};
    this.schema = { properties: {} }; // the user can type before the method's settings arrive
  }

  /** Opens the form; about is a run whose settings are filled in. Without it, the last entries stay. */
  async open(about) {
    this.methods ??= await ask('board/methods');
    this.files = { ...await ask('board/files'), raters: ['people'] };
    const [method, ...words] = about?.form ? [about.form.method] : about?.command ?? [this.method?.value ?? 'train'];
    if (about) { this.values = { ...about.form?.settings }; }
    for (let i = 0; i < words.length; i++) {
      const [, key, given] = words[i].match(/^--([\w-]+)(?:=(.*))?$/s) ?? [];
      if (!key) { continue; }
      const list = given === undefined ? [] : [given];
      while (given === undefined && i + 1 < words.length && !words[i + 1].startsWith('--')) { list.push(words[++i]); }
      this.values[key.replaceAll('-', '_')] = list.length ? list.join(',') : 'true';
    }
    OWN.forEach(key => delete this.values[key]);
    this.build(this.methods.some(each => each.name === method) ? method : 'train');
    this.dialog.showModal();
  }

  build(method) {
    const group = (label, everyday) => make('optgroup', { label }, ...this.methods.filter(each => EVERYDAY.includes(each.name) === everyday)
      .map(each => make('option', { value: each.name, textContent: `${each.name}: ${each.summary}` })));
    this.method = make('select', { onchange: () => this.fields() }, group('Usual', true), group('Single methods, with fixed defaults', false));
    this.method.value = method;
    this.name = make('input', { type: 'text', required: true, value: `${method}-${new Date().toISOString().slice(0, 19).replace(/[:T]/g, '-')}`,
      oninput: () => this.check() });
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

  /** The schema of a setting. In a pipeline, the name of a stage can precede it. */
  property(key = '') {
    const { properties, stages } = this.schema;
    const name = stages ? key.replace(/^[\w-]+\./, '') : key;
    return Object.hasOwn(properties, name) && !OWN.has(name) ? properties[name] : undefined;
  }

  /** Adds the setting that is typed as "threads" or "--threads 2". An unknown one keeps the run from starting. */
  add() {
    const [, name, value] = this.more.value.trim().match(/^-*([^\s=]*)[\s=]*(.*)$/);
    const key = name.replace(/-(?!.*\.)/g, '_');
    this.more.setCustomValidity(!key || this.property(key) ? '' : `The form has no setting ${key} for ${this.method.value}. Choose one from the list.`);
    if (!this.property(key)) { return; }
    this.more.value = '';
    const input = this.field(key).querySelector('[aria-describedby]');
    input.focus();
    if (value) {
      this.values[key] = input.value = value;
      this.check();
    }
  }

  async fields() {
    const method = this.method.value;
    const schema = await ask('board/methods/' + encodeURIComponent(method));
    if (method !== this.method.value) { return; } // the answer for an earlier choice can arrive last
    this.schema = schema;
    const properties = this.schema.properties;
    const aliases = Object.keys(properties).filter(key => properties[key].$ref);
    this.known.replaceChildren(...Object.keys(properties).filter(key => !OWN.has(key) && !aliases.includes(key))
      .map(key => make('option', { value: key, textContent: properties[key].description })));
    this.settings.replaceChildren();
    [...new Set([...USUAL_OF[this.method.value] ?? USUAL, ...Object.keys(this.values)])].filter(key => this.property(key)).forEach(key => this.field(key));
    this.check();
  }

  /** Adds a field for a setting, with its description and default. */
  field(key) {
    const there = this.settings.querySelector(`[data-key="${CSS.escape(key)}"]`);
    if (there) { return there; }
    const { description, type, enum: constants, default: usual } = this.property(key);
    const shown = this.method.value === 'train' || usual === undefined || Array.isArray(usual) && !usual.length ? '' : String(usual);
    const options = constants ?? (type === 'boolean' ? ['true', 'false'] : undefined);
    const change = event => { this.values[key] = event.target.value; this.check(); };
    const input = options ? make('select', { onchange: change }, make('option', { value: '', textContent: shown || 'automatic' }),
      ...options.filter(each => String(each) !== shown).map(each => make('option', { value: each, textContent: each })))
      : make('input', { type: 'text', placeholder: shown, required: REQUIRED.includes(key), oninput: change });
    input.value = this.values[key] ?? '';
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
      try {
        input.value = (await ask('board/data?name=' + encodeURIComponent(chosen.name), chosen)).file;
        input.dispatchEvent(new Event('input'));
      } catch (failure) { this.report({ message: failure.message, param: key }); }
    } });
    return file;
  }

  /** Shows a mistake below its field. Without a mistake, removes the last one. */
  report({ message = '', param } = {}) {
    const input = param === 'name' ? this.name
      : param && this.property(param) && this.field(param).querySelector('[aria-describedby]');
    this.dialog.querySelector('[aria-invalid]')?.removeAttribute('aria-invalid');
    if (input) { input.setAttribute('aria-invalid', 'true'); }
    (input || this.plan).after(this.mistake);
    this.mistake.textContent = withoutFlags(message.replace(`${input?.value}, `, ''));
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

  /** The fields that have a value. */
  filled() {
    return Object.fromEntries([...this.settings.children].map(label => label.dataset.key).filter(key => this.values[key]).map(key => [key, this.values[key]]));
  }

  form() { return { method: this.method.value, name: this.name.value, settings: { ...this.filled(), ...this.columns.settings() } }; }

  /** Shows the rows, and then the plan or what is wrong, after a short pause in typing. */
  check() {
    clearTimeout(this.timer);
    const missing = [...this.settings.querySelectorAll(':invalid')].map(input => input.closest('label').dataset.key);
    if (this.method.value === 'rlhf' && !this.values.preferences && !this.values.prompts) { missing.push('preferences or prompts'); }
    if (this.method.value === 'annotate' && !this.values.before) { missing.push('before'); }
    this.go.disabled = true;
    this.plan.classList.add('stale');
    if (missing.length) {
      this.report();
      this.needed.textContent = `Still needed: ${missing.join(' and ')}`;
      this.command.textContent = '';
      this.showPlan([]);
    }
    const timer = setTimeout(async () => {
      const current = () => timer === this.timer; // the form may change while the server answers
      const filled = this.filled();
      const rows = filled.data ?? filled.preferences;
      await this.columns.load(rows ?? filled.prompts, this.method.value, this.schema.properties, !rows || COLUMN_KEYS.some(key => filled[key]));
      if (missing.length || !current()) { return; }
      const { command = '', failure } = await ask('board/command', this.form()).catch(failure => ({ failure }));
      if (!current()) { return; }
      this.command.textContent = command;
      this.go.disabled = Boolean(failure);
      this.report(failure);
      this.showPlan(failure ? [] : [{ text: 'planning the run …' }]);
      if (failure) { return; }
      const { plan } = await ask('board/plan', this.form()).catch(({ message }) => ({ plan: [{ text: message, warning: true }] }));
      if (current()) { this.showPlan(plan); }
    }, PAUSE);
    this.timer = timer;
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
    try {
      this.started((await ask('board/start', this.form())).run);
      this.dialog.close();
    } catch (failure) { this.report(failure); }
  }
}
