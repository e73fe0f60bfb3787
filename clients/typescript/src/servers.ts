/** The addresses of one service, and the one that is in use. */
export class Servers {
  readonly all: string[];
  current: string;
  private readonly slowAt = new Map<string, number>();
  private busyUntil = 0;

  constructor(addresses: readonly string[]) {
    if (addresses.length === 0 || !addresses.every(address => /^https?:\/\/[^?#@]+$/i.test(address) && URL.canParse(address))) {
      throw new RangeError('A client needs one or more servers, each a URL such as http://a.lan:5080.');
    }

    this.all = [...new Set(addresses.map(address => new URL(address).href.replace(/\/$/, '')))];
    this.current = this.all[0];
  }

  /** The milliseconds for a probe. It gets more while all machines are slow, since leaving one then only adds work. */
  get probeTime(): number {
    return performance.now() < this.busyUntil ? 4_000 : 500;
  }

  /** Notes that a machine has not answered a probe in time. */
  noteSlow(server: string): void {
    const now = performance.now();
    this.slowAt.set(server, now);
    if (this.all.every(one => now - (this.slowAt.get(one) ?? -Infinity) < this.all.length * 2_000)) {
      this.busyUntil = now + 30_000;
    }
  }

  /** Goes on to the next address. Calls that fail at the same address together move on only once. */
  leave(server: string): void {
    if (this.current === server) {
      this.current = this.all[(this.all.indexOf(server) + 1) % this.all.length];
    }
  }
}
