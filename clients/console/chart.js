// @ts-check
// Amounts over time: a balance as a line, and the volume of days as bars.

import { h, put, s } from './dom.js';
import { money, moneyText, period } from './format.js';

const [WIDTH, HEIGHT] = [1000, 140];
const DAY = 86_400_000;

/**
 * A balance stays until the next posting, so the line has steps.
 * @param {Api.History['balances']} steps At least two, oldest first.
 * @param {string} asset
 * @param {'day' | 'month'} by The length of a step.
 */
export function chart(steps, asset, by) {
  const points = steps.map(step => ({ name: step.period, at: Date.parse(step.period), value: BigInt(step.balance) }));
  const [first, last] = [points[0], points[points.length - 1]];
  const { y, grid, scale } = axisOf(points.map(point => point.value), asset);

  // The last step is as wide as the others.
  const span = last.at - first.at + (by === 'day' ? 1 : 30) * DAY;
  const x = (/** @type {number} */ at) => (WIDTH * (at - first.at) / span).toFixed(1);
  const write = (/** @type {typeof first} */ { name, value }) => `${moneyText(value, asset)} (${period(name)})`;
  const line = `M0 ${y(first.value)}${points.slice(1).map(point => `H${x(point.at)}V${y(point.value)}`).join('')}H${WIDTH}`;
  const [mark, caption] = [s('path.mark'), h('figcaption')];

  function rest() {
    mark.removeAttribute('d');
    put(caption, h('span', period(first.name)), h('span', `Balance at the end of each ${by}`), h('span', period(last.name)));
  }

  /** @param {PointerEvent} event */
  function point(event) {
    const box = drawing.getBoundingClientRect();
    const at = first.at + (event.clientX - box.left) / box.width * span;
    mark.setAttribute('d', `M${x(at)} 0V${HEIGHT}`);
    put(caption, h('span'), h('strong', write(points.findLast(one => one.at <= at) ?? first)), h('span'));
  }

  const highest = points.reduce((most, one) => one.value > most.value ? one : most);
  const drawing = s('svg', {
    viewBox: `0 0 ${WIDTH} ${HEIGHT}`, preserveAspectRatio: 'none', role: 'img', onpointermove: point, onpointerleave: rest,
    'aria-label': `The balance went from ${write(first)} to ${write(last)}. Its highest was ${write(highest)}.`,
  },
  s('path.area', { d: `${line}V${y(0n)}H0Z` }), grid, s('path.line', { d: line }), mark);
  rest();
  return h('figure.chart', scale, drawing, caption);
}

/**
 * @param {{name: string, value?: bigint}[]} days Oldest first. A day without a value is shaded, so that it does not look like zero.
 * @param {string} asset
 * @param {(day: string) => unknown} choose
 */
export function bars(days, asset, choose) {
  const { y, grid, scale } = axisOf(days.map(day => day.value ?? 0n), asset);
  const [width, caption] = [WIDTH / days.length, h('figcaption')];
  const texts = days.map(({ name, value }) => `${period(name)}: ${value === undefined ? 'not added up' : moneyText(value, asset)}`);
  const title = days.some(day => day.value === undefined) ? 'Shaded days are not added up yet' : 'All transfers';
  const rest = () => put(caption, [period(days[0].name), title, period(days[days.length - 1].name)].map(text => h('span', text)));
  rest();
  return h('figure.chart', { onpointerleave: rest }, scale,
    s('svg', { viewBox: `0 0 ${WIDTH} ${HEIGHT}`, preserveAspectRatio: 'none', role: 'img', 'aria-label': texts.join('; ') }, grid,
      days.map(({ name, value }, i) => s('g.day',
        { onpointerenter: () => put(caption, h('span'), h('strong', texts[i]), h('span')), onclick: () => choose(name) },
        s(value === undefined ? 'rect.missing' : 'rect', { x: i * width, width, height: HEIGHT }),
        s('path', { d: `M${(i + 0.15) * width} ${HEIGHT}V${y(value ?? 0n)}h${0.7 * width}V${HEIGHT}Z` })))),
    caption);
}

/**
 * The height of a value in the drawing, the horizontal lines, and their labels.
 * @param {bigint[]} values
 * @param {string} asset
 */
function axisOf(values, asset) {
  const ticks = ticksOf(values);
  const [high, low] = [ticks[0], ticks[ticks.length - 1]];
  const y = (/** @type {bigint} */ value) => (HEIGHT * Number(high - value) / Number(high - low)).toFixed(1);
  return {
    y,
    grid: ticks.map(tick => s(tick === 0n ? 'path.zero' : 'path.tick', { d: `M0 ${y(tick)}H${WIDTH}` })),
    scale: h('div.scale', { 'aria-hidden': 'true' }, ticks.map(tick => h('span', money(tick, asset)))),
  };
}

/**
 * Round amounts that enclose the values and zero, highest first.
 * @param {bigint[]} values
 */
function ticksOf(values) {
  const least = values.reduce((one, other) => other < one ? other : one, 0n);
  const most = values.reduce((one, other) => other > one ? other : one, 1n);
  const power = 10n ** BigInt(Math.max(0, String(most - least).length - 2));
  const step = [1n, 2n, 5n, 10n, 20n].map(factor => factor * power).find(size => most - least <= 4n * size) ?? 50n * power;
  const ticks = [(most + step - 1n) / step * step];
  while (ticks[ticks.length - 1] > least) {
    ticks.push(ticks[ticks.length - 1] - step);
  }

  return ticks;
}
