// Curves of runs over steps or time, drawn by uPlot.
import uPlot from './uplot.js';
import { make, short } from './dom.js';

const UNDRAWN = /^(time|epoch|num_tokens|eval_runtime|eval_.*_per_second)$|^time\//;
const EVALUATION = 'eval_';
const MANY = 20;

const resolved = new Map();
/** Canvas needs a plain colour, but light-dark() is only resolved for elements. */
function plain(name) {
  if (!resolved.has(name)) {
    const probe = make('span', { style: { color: `var(${name})` } });
    document.body.append(probe);
    resolved.set(name, getComputedStyle(probe).color);
    probe.remove();
  }
  return resolved.get(name);
}
matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => resolved.clear());

/** Groups metrics by chart: a metric with its evaluation, chosen and rejected together. Key metrics come first. */
export function groups(runs) {
  const charts = new Map();
  const key = new Set(runs.flatMap(run => run.data.key));
  key.forEach(name => charts.set(name, new Set()));
  for (const run of runs) {
    for (const [name, curve] of Object.entries(run.data.curves)) {
      if (UNDRAWN.test(name) || name.includes('/') && curve.y.every(y => y === 0)) { continue; }
      const metric = name.startsWith(EVALUATION) ? name.slice(EVALUATION.length) : name;
      const title = key.has(metric) ? metric : metric.replace(/\/(chosen|rejected)$/, '');
      charts.set(title, (charts.get(title) ?? new Set()).add(metric));
    }
  }
  return [...charts].filter(([, metrics]) => metrics.size).map(([title, metrics]) =>
    ({ title, plain: new Map(Object.entries(runs[0].data.titles)).get(title), metrics: [...metrics].sort(), key: key.has(title) }));
}

/** Exponential moving average without the bias of its start. */
function smooth(values, weight) {
  let sum = 0;
  let count = 0;
  return values.map(value => {
    if (typeof value !== 'number') { return null; }
    sum = weight * sum + (1 - weight) * value;
    return sum / (1 - weight ** ++count);
  });
}

/** Converts steps to hours since the start of the run. */
function hours(run, steps) {
  const { x, y } = run.data.curves.time ?? { x: [0, 1], y: [0, 0] };
  let i = 0;
  return steps.map(step => {
    while (i < x.length - 2 && x[i + 1] < step) { i++; }
    const share = x.length > 1 ? Math.min(1, Math.max(0, (step - x[i]) / (x[i + 1] - x[i]))) : 0;
    return ((x.length > 1 ? y[i] + share * (y[i + 1] - y[i]) : y[0]) - y[0]) / 3600;
  });
}

/** The lines of a chart: {name, run, colour, style, x, y}. */
function lines(chart, runs, view) {
  const found = [];
  const alone = runs.length === 1;
  let next = 0;
  for (const run of runs) {
    for (const metric of chart.metrics) {
      const part = metric === chart.title ? '' : metric.slice(metric.lastIndexOf('/') + 1);
      const colour = alone ? `--c${next++ % 8}` : run.colour;
      const add = (curve, name, style, smoothed, own = colour) => {
        if (!curve?.x.length) { return; }
        const long = smoothed && curve.mx;
        const x = long ? curve.mx : curve.x;
        const y = long ? curve.my : curve.y;
        found.push({ name, run, colour: own, style, x: view.across === 'time' ? hours(run, x) : x, y: smoothed ? smooth(y, view.smoothing)
          : y.map(value => typeof value === 'number' ? value : null) });
      };
      const training = run.data.curves[metric];
      const label = kind => [alone ? '' : run.id, part, kind].filter(Boolean).join(' · ');
      if (view.smoothing > 0 && training?.x.length >= MANY) {
        add(training, '', 'raw', false);
        add(training, label('') || 'train', 'line', true);
      } else { add(training, label('') || 'train', 'line', false); }
      const held = run.data.curves[EVALUATION + metric];
      add(held, label('held-out'), 'dots', false, alone && held && training ? `--c${next++ % 8}` : colour);
    }
  }
  return found;
}

/** One chart with a legend that shows the values under the pointer, else the last ones. */
export class Chart {
  /** named has the plain title of the metric and its meaning, if there are any. */
  constructor(title, named) {
    this.title = title;
    this.across = make('span');
    this.place = make('div', { className: 'plot', role: 'img', 'aria-label': title });
    this.legend = make('ul', { className: 'legend' });
    this.element = make('figure', { className: 'card' }, make('figcaption', {}, make('b', { textContent: named?.title ?? title }), this.across),
      named ? make('p', { className: 'meaning' }, named.meaning + ' ', make('code', { textContent: title })) : '', this.place, this.legend);
    this.element.chart = this;
    this.visible = false;
    this.watcher = new ResizeObserver(() => this.plot && this.plot.setSize(this.size()));
  }

  size() { return { width: this.place.clientWidth, height: this.place.clientHeight }; }

  /** Sets what to draw. Charts outside of the window are drawn when they are scrolled into it. */
  set(chart, runs, view) {
    this.next = { chart, runs, view };
    if (this.visible) { this.draw(); }
  }

  show(visible) {
    this.visible = visible;
    if (visible && this.next) { this.draw(); }
  }

  draw() {
    const { chart, runs, view } = this.next;
    this.next = undefined;
    this.lines = lines(chart, runs, view);
    const data = this.lines.length ? uPlot.join(this.lines.map(line => [line.x, line.y])) : [[]];
    const kind = JSON.stringify([view.across, this.lines.map(line => [line.name, line.colour, line.style])]);
    if (this.plot && this.kind === kind) {
      this.plot.setData(data);
    } else {
      this.plot?.destroy();
      this.kind = kind;
      this.plot = new uPlot(this.options(view), data, this.place);
      this.watcher.observe(this.place);
      this.legend.replaceChildren(...this.lines.filter(line => line.style !== 'raw').map(line =>
        make('li', { className: line.style, style: { '--own': `var(${line.colour})` } }, line.name + ' ', make('b'))));
    }
    this.values(null);
    this.place.setAttribute('aria-label', `${this.title}: ` + this.lines.filter(line => line.style !== 'raw').map(line => {
      const known = line.y.filter(value => value != null);
      return `${line.name} from ${short(known[0])} to ${short(known.at(-1))}`;
    }).join('; '));
  }

  options({ across }) {
    const axis = { stroke: () => plain('--faint'), font: '11px system-ui, sans-serif', ticks: { show: false },
      grid: { stroke: () => plain('--line'), width: 1 }, values: (_, splits) => splits.map(short) };
    const steps = { incrs: Array.from({ length: 30 }, (_, i) => [1, 2, 5][i % 3] * 10 ** Math.floor(i / 3)) }; // no fractions
    return {
      ...this.size(), legend: { show: false }, scales: { x: { time: false } },
      axes: [{ ...axis, grid: { show: false }, size: 26, ...(across === 'time' ? {} : steps) }, { ...axis, size: 54 }],
      cursor: { y: false, sync: { key: 'runs' }, points: { size: 7 } },
      hooks: { setCursor: [plot => this.values(plot.cursor.idx)] },
      series: [{}, ...this.lines.map(line => ({
        stroke: () => plain(line.colour), width: line.style === 'line' ? 2 : 1.2, alpha: line.style === 'raw' ? (this.lines.length > 4 ? .15 : .3) : 1,
        dash: line.style === 'dots' ? [4, 4] : undefined,
        points: line.style === 'dots' ? { show: true, size: 6, fill: () => plain(line.colour) } : line.style === 'raw' ? { show: false } : {},
      }))],
      across,
    };
  }

  /** Shows the values at an index of the joined positions, or the last ones. */
  values(index) {
    const data = this.plot?.data;
    const at = index == null ? null : data?.[0][index];
    this.across.textContent = at == null ? '' : this.kind.startsWith('["time') ? short(at) + ' h' : 'step ' + at.toLocaleString('en');
    const shown = [...this.legend.querySelectorAll('b')];
    this.lines.forEach((line, i) => {
      if (line.style === 'raw' || !data) { return; }
      const values = data[i + 1];
      let place = at == null ? values.length - 1 : index;
      while (place > 0 && values[place] == null) { place--; }
      shown.shift().textContent = short(values[place]);
    });
  }

  close() {
    this.watcher.disconnect();
    this.plot?.destroy();
  }
}
