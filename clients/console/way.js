// @ts-check
// The way of an entry up the Merkle tree: at each step its hash and that of its sibling make the hash above.

import { hex } from '../verify/proof.js';
import { h, s } from './dom.js';
import { count, counted } from './format.js';

const [WIDTH, STEP, MIDDLE, SIDE] = [360, 42, 180, 116];

/** @param {import('../verify/types.js').Part} part */
export function way({ steps, index, treeSize, root }) {
  const height = STEP * steps.length + 60;
  const y = (/** @type {number} */ level) => height - 30 - STEP * level;

  // The entries below the node that the climb has reached.
  let [first, end] = [index, index + 1n];
  const levels = steps.map(({ hash, sibling, isRight }, level) => {
    // A subtree on the left is as large as the lowest bit of the first index. One on the right may be cut off by the end of the tree.
    const twice = 2n * end - first;
    const [from, to] = isRight ? [first - (first & -first), first] : [end, twice < treeSize ? twice : treeSize];
    [first, end] = isRight ? [from, end] : [first, to];
    const x = MIDDLE + (isRight ? -SIDE : SIDE);
    return [
      s('path.edge', { d: `M${MIDDLE} ${y(level)}V${y(level + 1)}M${x} ${y(level)}v-15H${MIDDLE}` }),
      node('sibling', x, y(level), sibling),
      s('text.range', { x, y: y(level) + 21 }, to - from === 1n ? `entry ${count(from)}` : `${count(from)}–${count(to - 1n)}`),
      node(level === 0 ? 'leaf' : 'own', MIDDLE, y(level), hash),
    ];
  });
  const says = `Merkle path: ${counted(steps.length, 'hash', 'hashes')} from entry ${count(index)} to the signed root.`;
  return h('figure.way',
    s('svg', { viewBox: `0 0 ${WIDTH} ${height}`, role: 'img', 'aria-label': says },
      levels, node('root', MIDDLE, y(steps.length), root),
      s('text.range', { x: MIDDLE, y: y(0) + 22 }, `entry ${count(index)}, this one`),
      s('text.range', { x: MIDDLE, y: y(steps.length) - 16 }, `signed root of ${counted(treeSize, 'entry', 'entries')}`)),
    h('figcaption', { 'aria-hidden': 'true' }, says));
}

/**
 * @param {string} kind
 * @param {number} x
 * @param {number} y
 * @param {Uint8Array} hash
 */
const node = (kind, x, y, hash) => s(`g.${kind}`,
  s('rect', { x: x - 42, y: y - 10, width: 84, height: 20, rx: 3 }), s('text', { x, y: y + 3.5 }, hex(hash).slice(0, 10)));
