/** Plots of the last hour, one above the other on a common time axis with a common cursor. */
import { clock, utc } from './format.js';
import { INTERVAL_MS } from './history.js';

const { h } = preact;
const { useEffect, useLayoutEffect, useMemo, useRef, useState } = preactHooks;

const HEIGHT = 110;
const AXIS_HEIGHT = 24;
const AXIS_WIDTH = 56;
/** Distances of the lines behind bars. */
const WHOLE = Array.from({ length: 10 }, (_, zeros) => [1, 2, 5].map(n => n * 10 ** zeros)).flat();

/**
 * @typedef {object} Line
 * @property {string} name
 * @property {(number | null)[]} values one for each interval
 *
 * @typedef {object} Plot
 * @property {string} id
 * @property {string} title
 * @property {string} unit what the numbers are
 * @property {Line[]} lines at most two: the first one is drawn as an area, the second one as a line
 * @property {(value: number | null) => string} format
 * @property {boolean} [counts] whether to draw bars, in which a single interval stands out
 */

const color = name => getComputedStyle(document.documentElement).getPropertyValue(name).trim();

/** Points without neighbours, which a line would not show. */
const lonely = (plot, series) => {
  const values = plot.data[series];
  return values.flatMap((value, i) => (value != null && values[i - 1] == null && values[i + 1] == null ? [i] : []));
};

function options({ lines, format, counts }, { group, width, last, hover }) {
  const axis = {
    stroke: color('--dim'),
    font: '12px system-ui, sans-serif',
    grid: { stroke: color('--line'), width: 1 },
  };
  const colors = [color('--first'), color('--second')];
  return {
    width,
    height: HEIGHT + (last ? AXIS_HEIGHT : 0),
    padding: [8, 20, last ? 0 : 4, 0],
    legend: { show: false },
    ...(utc && { tzDate: seconds => uPlot.tzDate(new Date(seconds * 1000), 'Etc/UTC') }),
    cursor: { sync: { key: group }, drag: { x: false, y: false }, y: false, points: { size: 6 } },
    hooks: { setCursor: [plot => hover(plot.cursor.idx ?? null)] },
    scales: {
      x: { time: true },
      y: { range: (_, __, max) => [0, 1.15 * (max || 1)] },
    },
    axes: [
      {
        ...axis,
        size: last ? AXIS_HEIGHT : 0,
        ticks: { show: false },
        gap: 4,
        space: 70,
        incrs: [60, 300, 600, 900],
        values: last ? (_, ticks) => ticks.map(tick => clock(tick * 1000).slice(-8, -3)) : () => [],
      },
      {
        ...axis,
        size: AXIS_WIDTH,
        ticks: { show: false },
        gap: 6,
        space: 28,
        values: (_, ticks) => ticks.map(tick => (tick ? format(tick) : '0')),
        ...(counts && { incrs: WHOLE }),
      },
    ],
    series: [
      {},
      ...lines.map((line, index) => ({
        label: line.name,
        stroke: colors[index],
        width: index === 0 && lines.length > 1 ? 1 : 1.5,
        fill: index === 0 ? colors[0] + '40' : undefined,
        points: { filter: lonely, size: 4, show: !counts },
        ...(counts && { paths: uPlot.paths.bars({ size: [1, 8, 2] }), fill: colors[0], width: 0 }),
      })),
    ],
  };
}

/** What a plot shows, in words. */
function summary({ lines, format }, times) {
  return lines
    .map(({ name, values }) => {
      const known = values.filter(value => value !== null);
      if (!known.length) return `${name}: no values.`;
      const max = Math.max(...known);
      return `${name}: now ${format(values.at(-1))}, highest ${format(max)} at ${clock(times[values.indexOf(max)] * 1000)}.`;
    })
    .join(' ');
}

function Canvas({ plot, group, times, last, hover }) {
  const box = useRef(null);
  const drawn = useRef(null);
  const [dark, setDark] = useState(0);
  useEffect(() => {
    const scheme = matchMedia('(prefers-color-scheme: dark)');
    const changed = () => setDark(n => n + 1);
    scheme.addEventListener('change', changed);
    return () => scheme.removeEventListener('change', changed);
  }, []);
  const data = [times, ...plot.lines.map(line => line.values)];
  useLayoutEffect(() => {
    const size = () => ({ width: box.current.clientWidth, height: HEIGHT + (last ? AXIS_HEIGHT : 0) });
    drawn.current = new uPlot(options(plot, { group, width: size().width, last, hover }), data, box.current);
    const resized = new ResizeObserver(() => drawn.current.setSize(size()));
    resized.observe(box.current);
    return () => {
      resized.disconnect();
      drawn.current.destroy();
    };
  }, [dark]);
  useLayoutEffect(() => drawn.current.setData(data), [plot]);
  return h('div', {
    class: last ? 'canvas last' : 'canvas',
    ref: box,
    role: 'img',
    'aria-label': plot.title,
    'aria-describedby': plot.id + '-summary',
  });
}

/**
 * @param {{group: string, slots: number[], plots: Plot[]}} props `group` names the common cursor; `slots` are the
 *   numbers of the intervals
 */
export function Plots({ group, slots, plots }) {
  const [index, setIndex] = useState(null);
  const times = useMemo(() => slots.map(slot => (slot * INTERVAL_MS) / 1000), [slots]);
  const at = index ?? slots.length - 1;
  return h(
    'div',
    { class: 'plots' },
    plots.map((plot, position) =>
      h(
        'figure',
        { key: plot.id, id: plot.id, 'data-test': 'plot' },
        h(
          'figcaption',
          null,
          h('strong', null, plot.title),
          ' ',
          h('span', { class: 'dim' }, plot.unit),
          h(
            'span',
            { class: 'legend' },
            plot.lines.map((line, i) =>
              h(
                'span',
                { key: line.name, class: i ? 'second' : 'first' },
                line.name,
                ' ',
                h('span', { class: 'figure', 'data-test': `${plot.id}-${line.name}` }, plot.format(line.values[at])),
              ),
            ),
          ),
          h('span', { id: plot.id + '-summary', class: 'unseen' }, summary(plot, times)),
        ),
        h(Canvas, { plot, group, times, last: position === plots.length - 1, hover: setIndex }),
      ),
    ),
    h(
      'p',
      { class: 'dim at' },
      index === null
        ? 'Numbers are the latest ones.'
        : 'Numbers are those at ' + clock(times[at] * 1000),
    ),
  );
}

/** A small line without axes: values of the last hour, from 0 to their maximum. */
export function Sparkline({ values, max }) {
  const width = 120;
  const parts = [];
  let open = false;
  values.forEach((value, index) => {
    if (value !== null) {
      const y = 19 - (max ? (value / max) * 18 : 0);
      parts.push(`${open ? 'L' : 'M'}${((index / (values.length - 1)) * width).toFixed(1)} ${y.toFixed(1)}`);
    }
    open = value !== null;
  });
  return h(
    'svg',
    { class: 'spark', viewBox: `0 0 ${width} 20`, preserveAspectRatio: 'none', 'aria-hidden': 'true' },
    h('path', { d: parts.join('') }),
  );
}
