import { useEffect, useRef, useState } from 'preact/hooks';
import { useHistory } from '../api/history.js';
import { clock, compact, span, time } from './format.js';
import { html } from './html.js';

const HEIGHT = 170;
const SPAN_SECONDS_MIN = 60;
const ROUND_SECONDS = [1, 60, 3600, 86_400, 8_640_000].flatMap(unit => [1, 2, 5, 10, 20].map(n => n * unit));

function options(element, format, onPoint) {
  // A canvas knows no style sheet, so it is told the element's colours each time that it draws.
  const style = getComputedStyle(element);
  const axis = { stroke: () => style.color, font: `11px ${style.fontFamily}`, ticks: { show: false } };
  const times = (_plot, ticks, _axis, _space, step) => ticks.map(at => clock(at * 1000).slice(0, step < 60 ? 8 : 5));
  return {
    width: element.clientWidth,
    height: HEIGHT,
    legend: { show: false },
    cursor: { y: false, drag: { x: false } },
    hooks: { setCursor: [plot => onPoint(plot.cursor.idx)] },
    scales: {
      x: { range: (_plot, from, to) => [Math.min(from, to - SPAN_SECONDS_MIN), to] },
      y: { range: (_plot, _least, most) => [0, Math.max(most * 1.15, 4)] },
    },
    axes: [
      { ...axis, size: 26, space: 80, grid: { show: false }, values: times },
      {
        ...axis,
        ...(format === span && { incrs: ROUND_SECONDS }),
        size: 52,
        grid: { stroke: () => style.borderColor, width: 1 },
        values: (_plot, ticks) => ticks.map(format),
      },
    ],
    series: [{}, {
      width: 2,
      points: { show: false },
      stroke: () => style.stroke,
      fill: () => `color-mix(in srgb, ${style.stroke} 12%, transparent)`,
    }],
  };
}

/** One figure as it is `now`, and over time: `points` are pairs of seconds since 1970 and a value. */
function Chart({ title, now, unit, points, format = compact, tone = 'accent' }) {
  const element = useRef();
  const [plot, setPlot] = useState();
  const [pointedAt, setPointedAt] = useState();
  useEffect(() => {
    // The library is as large as the rest of the page, which does not wait for it.
    const host = element.current;
    const sizes = new ResizeObserver(() => made.then(it => it.setSize({ width: host.clientWidth, height: HEIGHT })));
    const made = import('uplot').then(({ default: Plot }) => new Plot(options(host, format, setPointedAt), [], host));
    made.then(setPlot);
    sizes.observe(host);
    return () => {
      sizes.disconnect();
      made.then(it => it.destroy());
    };
  }, []);
  useEffect(() => plot?.setData([points.map(([at]) => at), points.map(([, value]) => value)]), [plot, points]);
  const [at, value = now] = points[pointedAt] ?? [];
  const peak = Math.max(0, ...points.map(([, each]) => each));
  return html`
    <section class="card chart">
      <h2>${title}</h2>
      <p><strong>${format(value)}</strong> ${value === 1 ? unit?.replace(/s$/, '') : unit} ${at && `at ${clock(at * 1000)}`}</p>
      <div ref=${element} class="plot ${tone}" role="img" aria-label="${title} over time, at most ${format(peak)}" />
    </section>`;
}

const RATES = {
  publishedPerSecond: { title: 'Messages in', unit: 'per second' },
  deliveredPerSecond: { title: 'Messages out', unit: 'per second', tone: 'good' },
};

/** `subject` and `latest` are those of `useHistory`; `charts` has the properties of each, by its figure's name. */
export function Charts({ subject, latest, charts = RATES }) {
  const history = useHistory(subject, latest);
  return html`
    <div class="charts">
      <div class="columns">
        ${Object.entries(charts).map(([name, chart]) => html`<${Chart} ...${chart} ...${history.of(name)} />`)}
      </div>
      <small>Up to an hour, kept in memory since the node started at ${time(history.since)}.</small>
    </div>`;
}
