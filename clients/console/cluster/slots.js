// @ts-check
// The slots of a shard that the Service page shows: the newest, and a few earlier ones with a missed vote or a higher ballot.
// A read costs each acceptor a whole block, so a refresh has a budget, and a slot with all its votes is not read again.

const NEWEST = 9;
const KEPT_OF_A_KIND = 2;
const MOST_READS = 12;
const MOST_BYTES = 1 << 20;

/** @typedef {Api.Vote & {wasMissing?: boolean}} SeenVote */
/** @typedef {Omit<Api.BlockVotes, 'votes'> & {height: number, votes: SeenVote[], turn?: number}} Slot */

/** @param {SeenVote} vote */
export const isRepaired = ({ state, wasMissing = false }) => state === 'accepted' && wasMissing;

/** @param {Slot} slot The highest ballot of its block, or else of its promises. */
export function ballotOf({ votes }) {
  const accepted = votes.filter(one => one.state === 'accepted');
  return (accepted.length > 0 ? accepted : votes).flatMap(one => one.ballot ?? []).sort((one, other) => other.round - one.round).at(0);
}

export class Slots {
  /** @type {Map<number, Slot>} */
  #known = new Map();
  #turn = 0;
  #read;

  /** @type {Map<number, number>} For each silent acceptor, the last slot in which it may have voted. */
  #lastVoted = new Map();

  /** @param {(height: number) => Promise<Api.BlockVotes | null>} read Null for a slot without records. */
  constructor(read) {
    this.#read = read;
  }

  /** By height. */
  get shown() {
    return [...this.#known.values()].sort((one, other) => one.height - other.height);
  }

  /**
   * @param {Api.Shard} shard
   * @param {number[]} silent The acceptors that are not worth another read now.
   */
  async refresh({ height, status, ledFrom }, silent) {
    this.#lastVoted = new Map(silent.map(acceptor => [acceptor, this.#lastVoted.get(acceptor) ?? height + 1]));

    // The slot after the newest block has the promises for a new leader, or the votes that are too few.
    const top = status !== 'ready' || ledFrom === height + 1 ? height + 1 : height;
    const newest = Array.from({ length: Math.min(NEWEST, top) }, (_, i) => top - i);
    const unread = [...new Set([...ledFrom ? [ledFrom] : [], ...newest])].filter(one => !this.#known.has(one));
    const open = this.shown
      .filter(slot => !slot.chosen || slot.votes.some(one => one.state !== 'accepted' && !silent.includes(one.acceptor)))
      .sort((one, other) => Number(one.turn) - Number(other.turn)).map(slot => slot.height);
    const budget = Math.min(MOST_READS, Math.max(2, Math.floor(MOST_BYTES / Math.max(1, ...this.shown.map(slot => slot.bytes)))));
    await Promise.all([...open.slice(0, 1), ...unread, ...open.slice(1)].slice(0, budget).map(one => this.#update(one, height)));

    const [earlier, latest] = [this.shown.slice(0, -NEWEST), this.shown.slice(-NEWEST)];
    this.#known = new Map([
      ...earlier.filter(slot => slot.votes.some(one => one.state !== 'accepted' || isRepaired(one))).slice(-KEPT_OF_A_KIND),
      ...earlier.filter(slot => ballotOf(slot)?.round).slice(-KEPT_OF_A_KIND),
      ...earlier.filter(slot => slot.height === ledFrom),
      ...latest,
    ].map(slot => [slot.height, slot]));
  }

  /**
   * @param {number} height
   * @param {number} head The leader's newest block. It is chosen, also if too few acceptors answer to prove that.
   */
  async #update(height, head) {
    const [read, before] = [await this.#read(height), this.#known.get(height)];
    if (read === null) {
      this.#known.delete(height);
      return;
    }

    const votes = read.votes.map(vote => {
      const old = before?.chosen ? before.votes.find(one => one.acceptor === vote.acceptor) : undefined;
      const wasAway = vote.state === 'unreachable' && height > (this.#lastVoted.get(vote.acceptor) ?? Infinity);

      // A vote that only one read has missed may have been on its way.
      const wasMissing = old?.wasMissing || wasAway || (old && !['accepted', 'unreachable'].includes(vote.state));

      // A vote for a chosen block stays, also while its acceptor does not answer.
      return old?.state === 'accepted' ? old : { ...vote, wasMissing };
    });
    this.#known.set(height, { ...read, chosen: read.chosen || height <= head, height, votes, turn: ++this.#turn });
  }
}
