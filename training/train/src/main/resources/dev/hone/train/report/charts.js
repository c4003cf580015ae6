// Draws the chart of each element with data-chart as soon as it has a width: those in a folded part when it is opened.
(() => {
  "use strict";
  const height = width => width > 600 ? 320 : 190;
  const colour = name => getComputedStyle(document.documentElement).getPropertyValue(name);
  const short = value => value == null ? "" : value && Math.abs(value) < 1e-3
    ? String(Number(value.toPrecision(4)).toExponential())
    : new Intl.NumberFormat("en", {notation: "compact", maximumSignificantDigits: 6}).format(value);
  const exact = value => typeof value !== "number" ? value ?? ""
    : value && Math.abs(value) < 1e-3 ? value.toExponential(2)
    : Number.isInteger(value) || Math.abs(value) >= 1000 ? Math.round(value).toLocaleString("en") : value.toPrecision(4);

  // The legend has the values under the pointer, else the last ones.
  const draw = (place, chart) => {
    // Values that are not finite are texts; they become gaps, marked on the axis.
    const told = uPlot.join(chart.lines.map(line => [line.x, line.y]));
    const data = told.map(values => values.map(value => typeof value === "string" ? null : value));
    const marks = plot => chart.lines.forEach((line, index) => line.style !== "SMOOTH" && told[index + 1].forEach((value, i) => {
      if (typeof value === "string") {
        plot.ctx.fillStyle = colour("--bad");
        plot.ctx.font = 10 * devicePixelRatio + "px sans-serif";
        plot.ctx.textAlign = "center";
        plot.ctx.fillText("▲", plot.valToPos(told[0][i], "x", true), plot.bbox.top + plot.bbox.height);
      }
    }));
    const css = (_, index) => `var(--c${(chart.lines[index - 1]?.colour ?? 0) % 6})`;
    const axis = {stroke: () => colour("--quiet"), font: "12px system-ui, sans-serif", values: (_, splits) => splits.map(short),
      grid: {stroke: () => colour("--edge"), width: 1}, ticks: {show: false}};
    return new uPlot({
      width: place.clientWidth, height: height(place.clientWidth),
      scales: {x: {time: false, distr: chart.across === "step" ? 1 : 3, log: 2}, y: {distr: chart.logarithmic ? 3 : 1}},
      axes: [{...axis, grid: {show: false}, size: 28}, {...axis, size: 52}],
      legend: {markers: {fill: css, width: 0}},
      cursor: {y: false, sync: {key: "run", setSeries: false}, points: {size: 7, width: 0, fill: css}, hover: {prox: 12}},
      hooks: {draw: [marks]},
      series: [{label: chart.across, value: (_, value) => exact(value ?? data[0].at(-1))}, ...chart.lines.map((line, index) => ({
        label: line.name,
        class: line.style,
        stroke: () => colour(`--c${line.colour % 6}`),
        alpha: line.style === "FAINT" ? .45 : 1,
        width: line.style === "FAINT" || line.style === "DOTS" ? 1.2 : 2,
        points: line.style === "DOTS" ? {show: true, size: 7, fill: () => colour(`--c${line.colour % 6}`)} : {size: 4},
        value: (_, value, series, i) => exact(i == null ? told[index + 1].findLast(each => each != null) : told[index + 1][i]),
      }))],
    }, data, place);
  };

  const plots = new Map();
  const fit = place => {
    const width = place.clientWidth;
    if (width && !plots.has(place)) {
      plots.set(place, draw(place, JSON.parse(place.dataset.chart)));
    } else if (width && plots.get(place).width !== width) {
      plots.get(place).setSize({width, height: height(width)});
    }
  };
  const seen = new ResizeObserver(entries => requestAnimationFrame(() => entries.forEach(({target}) => fit(target))));
  document.querySelectorAll("[data-chart]").forEach(place => {
    fit(place);
    seen.observe(place);
  });
  matchMedia("(prefers-color-scheme: dark)").addEventListener("change", () => plots.forEach(plot => plot.redraw()));
})();
