// @ts-check
// The amounts of a payment's parts: one for the payer, which is spread over the transfers, and one for each transfer.

import { field, h, InputError } from '../dom.js';
import { moneyText, parseMoney, readMoney, typed } from '../format.js';
import { paidBy, payersOf, totalText } from '../payment.js';

/**
 * The fields, and a function that reads them.
 * @param {Move[]} original
 * @param {Move[]} left The same transfers with their remaining amounts.
 * @param {string} title The words before the payer's name.
 * @param {(transfer: number) => {name: string, text: string}} describe The field of a transfer. Its name must not depend on the others.
 */
export function shares(original, left, title, describe) {
  const payers = mainPayers(original);
  const [{ asset }, most] = [payers[0] ?? left[0], paidBy(payers, left)];
  const whole = amountField(`${title} ${payers.length === 1 ? payers[0].account : 'the payers'}`, 'whole', most, asset);

  // A single field is the whole, so that a typed amount stays when others take the rest of the other transfers.
  const isSingle = left.filter(one => one.amount !== '0').length === 1 && most > 0n;
  const names = left.map((one, i) => isSingle && one.amount !== '0' ? 'whole' : describe(i).name);
  const each = left.map((one, i) => amountField(describe(i).text, names[i], BigInt(one.amount), one.asset));
  const shown = each.filter((_, i) => left[i].amount !== '0').map(one => one.label);

  whole.input.addEventListener('input', () => {
    const wanted = parseMoney(whole.input.value, asset);
    const parts = wanted !== null && wanted <= most && inProportion(left, payers.map(one => one.account), wanted, most);
    each.forEach(({ input }, i) => input.value = parts ? typed(parts[i], left[i].asset) : '');
  });
  const oninput = () => {
    const paid = paidBy(payers, left.map((one, i) => ({ ...one, amount: String(parseMoney(each[i].input.value, one.asset) ?? 0n) })));
    whole.input.value = paid < 0n || paid > most ? '' : typed(paid, asset);
  };
  return {
    fields: shown.length < 2 || most <= 0n ? shown
      : [whole.label, h('fieldset.shares', { oninput }, h('legend', 'Split by transfer (proportional unless you edit it)'), shown)],

    /** @param {URLSearchParams} values */
    read(values) {
      const wanted = values.get('whole');
      if (wanted !== null && readMoney(wanted, asset) > most) {
        throw new InputError(`Only ${moneyText(most, asset)} is left.`);
      }

      return partsOf(left, names.map(name => values.get(name) ?? '0'));
    },
  };
}

/**
 * A field for a new total, which scales the amounts of several transfers, so that a fee keeps its share. Only those amounts are sent.
 * @param {Move[]} moves
 * @param {HTMLInputElement[]} inputs The amount of each.
 * @param {HTMLElement} place It holds the inputs. Any edit there empties the total, which then no longer applies.
 */
export function totalField(moves, inputs, place) {
  const payers = mainPayers(moves);
  if (moves.filter(one => one.amount !== '0').length < 2 || payers.length === 0) {
    return null;
  }

  const [{ asset }, before] = [payers[0], paidBy(payers, moves)];
  const label = field(`Total from ${payers.length === 1 ? payers[0].account : 'the payers'} (scales all transfers)`,
    { name: 'scaledTotal', value: typed(before, asset), inputmode: 'decimal', autofocus: true });
  const input = /** @type {HTMLInputElement} */ (label.lastChild);
  input.addEventListener('input', () => {
    const wanted = parseMoney(input.value, asset);
    const parts = wanted !== null && inProportion(moves, payers.map(one => one.account), wanted, before);
    inputs.forEach((each, i) => each.value = parts ? typed(parts[i], moves[i].asset) : '');
  });
  place.addEventListener('input', () => input.value = '');
  place.addEventListener('click', event => event.target instanceof HTMLButtonElement && (input.value = ''));
  return label;
}

/** @param {Move[]} moves The payers of the first asset. */
const mainPayers = moves => payersOf(moves).filter((one, _, [first]) => one.asset === first.asset);

/**
 * Scales the transfers by `wanted / most`. It rounds the running sum of each debited account, and one of all payers, so that the parts of
 * a split add up to the cent.
 * @param {Move[]} moves
 * @param {string[]} payers
 * @param {bigint} wanted
 * @param {bigint} most
 */
function inProportion(moves, payers, wanted, most) {
  const scaled = (/** @type {bigint} */ minor) => (2n * minor * wanted + most) / (2n * most);
  /** @type {Map<string, bigint>} */
  const sums = new Map();
  return moves.map(({ debit, amount }) => {
    const source = payers.includes(debit) ? payers[0] : debit;
    const before = sums.get(source) ?? 0n;
    sums.set(source, before + BigInt(amount));
    return scaled(before + BigInt(amount)) - scaled(before);
  });
}

/** @type {(text: string, name: string, most: bigint, asset: string) => {label: HTMLElement, input: HTMLInputElement}} */
function amountField(text, name, most, asset) {
  const label = field(`${text}, up to ${moneyText(most, asset).replace(' ', '\u00a0')}`,
    { name, value: typed(most, asset), inputmode: 'decimal' });
  return { label, input: /** @type {HTMLInputElement} */ (label.lastChild) };
}

/**
 * @param {Move[]} left
 * @param {string[]} texts The typed amount of each.
 */
function partsOf(left, texts) {
  const parts = left.map((one, i) => ({ ...one, amount: String(readMoney(texts[i], one.asset)) }));
  const exceeded = left.find((one, i) => BigInt(parts[i].amount) > BigInt(one.amount));
  if (exceeded || parts.every(one => one.amount === '0')) {
    throw new InputError(exceeded ? `Only ${totalText([exceeded])} is left of that transfer.` : 'Enter an amount above zero.');
  }

  return parts;
}
