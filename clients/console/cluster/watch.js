// @ts-check
// The live part of the Service page: the choice of a shard, the drawing, and the recent changes.

import { replaceAddress } from '../address.js';
import { path, poll, Problem, withQuery } from '../api.js';
import { choice, h, update } from '../dom.js';
import { recent } from '../format.js';
import { rightsOf } from '../rights.js';
import { Changes } from './changes.js';
import { paxos, silos } from './drawing.js';
import { Slots } from './slots.js';
import { keyOf, majorityOf } from './troubles.js';

const MOST_CHOICES = 80;

/** @param {Api.Shard[]} shards Those in trouble come first, then those with the newest blocks. */
const byInterest = shards => shards.toSorted((one, other) =>
  Number(one.status === 'ready') - Number(other.status === 'ready') || (other.timestamp ?? '').localeCompare(one.timestamp ?? ''));

export class ClusterWatch {
  changes = new Changes();
  #chosen = new URLSearchParams(location.search).get('shard');
  #picker = h('div.inline', { onchange: event => this.#choose(event.target.value) });
  #silos = h('div');
  #votes = h('div');
  #recent = h('div');
  element = h('section', { hidden: true },
    h('div.heading', h('h2', 'Consensus'), this.#picker), h('div.card.cluster', this.#silos, this.#votes), this.#recent);

  /** @type {{key: string, slots: Slots} | undefined} */
  #watched;

  /** @type {Api.Status | undefined} */
  #status;
  #caller;
  #signal;

  /**
   * @param {Api.Caller} caller
   * @param {AbortSignal} signal
   */
  constructor(caller, signal) {
    this.#caller = caller;
    this.#signal = signal;
  }

  /** @param {Api.Status} status The changes are noted at once. The promise waits for the votes. */
  async show(status) {
    this.#status = status;
    const offered = byInterest(status.shards).slice(0, MOST_CHOICES).map(keyOf);
    this.#chosen ??= offered.find(one => one !== 'synod/0') ?? null;
    const key = this.#chosen ?? 'synod/0';
    const shard = status.shards.find(one => keyOf(one) === key);
    this.changes.note(status, shard);

    // A read replica has neither a leader nor votes.
    this.element.hidden = typeof status.following === 'boolean';
    if (this.element.hidden) {
      return;
    }

    const keys = [...new Set([...offered, key])].sort();
    if (!this.#picker.matches(':focus-within')) {
      update(this.#picker, choice('Shard', 'shard', keys.map(one => [one, one]), key));
    }

    update(this.#silos, silos(status, shard, this.changes));
    update(this.#recent, this.changes.recent.length > 0 && [h('h2', 'Recent changes'),
      h('ul.changes', this.changes.recent.map(({ at, text }) => h('li', recent(at), ' ', h('span', text))))]);
    const votes = shard ? await this.#readVotes(status, shard)
      : h('p.quiet', `No process leads ${key} now.`, status.sleep && ' It may be asleep, and this page does not wake it.');
    if (key === (this.#chosen ?? key)) {
      const left = this.#votes.querySelector('.slots')?.scrollLeft;
      update(this.#votes, votes);
      this.#votes.querySelector('.slots')?.scrollTo({ left });
    }
  }

  /** @param {string} key */
  #choose(key) {
    this.#chosen = key;
    replaceAddress(withQuery('/status', { shard: key }));
    return this.#status && this.show(this.#status);
  }

  /** @type {(status: Api.Status, shard: Api.Shard) => Promise<Child>} */
  async #readVotes({ processes }, shard) {
    if (!rightsOf(this.#caller, shard.ledger).administers) {
      return h('p.quiet', 'The acceptors’ votes need the permission ', h('code', `${shard.ledger}/administer`), '.');
    }

    if (this.#watched?.key !== keyOf(shard)) {
      /** @param {number} height */
      const read = height => poll(path(shard.ledger, 'shards', shard.shard, 'blocks', height, 'votes'), this.#signal)
        .catch(error => error instanceof Problem && error.is('block-not-found') ? null : Promise.reject(error));
      this.#watched = { key: keyOf(shard), slots: new Slots(read) };
    }

    const { slots } = this.#watched;
    const { acceptors = [] } = processes.find(one => one.name === shard.leader) ?? processes.find(one => one.acceptors.length > 0) ?? {};
    const failed = await slots.refresh(shard, acceptors.filter(one => !one.answers).map(one => one.number)).catch(error => error.message);
    const majority = slots.shown.at(-1)?.majority ?? majorityOf(acceptors.length);
    this.changes.noteProposer(shard, slots.shown);
    return [
      paxos(shard, this.changes, acceptors, slots.shown),
      h('p.quiet.small', `Paxos chooses a slot’s block once ${majority} of ${acceptors.length} acceptors have stored a vote. `,
        'Each slot starts anew at round 0, which only the previous block’s proposer may use. So a new leader needs a higher round once, ',
        'which is shaded. A slot’s number leads to its payments.'),
      failed && h('p.bad', `The votes cannot be read now. ${failed}`),
    ];
  }
}
