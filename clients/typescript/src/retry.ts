/** When to give up. Times are in milliseconds. */
export interface RetryPolicy {
  /** The most attempts, including the first. Default: 10. */
  attempts?: number;

  /** The longest time for all attempts and the waits between them. Default: a minute. */
  totalMs?: number;

  /** The longest time for one attempt. Default: 20 seconds. */
  attemptMs?: number;

  /** The longest wait after the first attempt. It doubles with each. Default: 100. */
  firstDelayMs?: number;

  /** The longest wait between two attempts. Default: 5 seconds. */
  maxDelayMs?: number;
}

export function withDefaults(policy: RetryPolicy = {}): Required<RetryPolicy> {
  const { attempts = 10, totalMs = 60_000, attemptMs = 20_000, firstDelayMs = 100, maxDelayMs = 5_000 } = policy;
  const whole = { attempts, totalMs, attemptMs, firstDelayMs, maxDelayMs };
  if (!Object.values(whole).every(value => value > 0)) {
    throw new RangeError('Each value of a retry policy is above 0.');
  }

  return whole;
}

/** The attempts and the time that one call has used. */
export class Schedule {
  attempts = 1;
  private readonly started = performance.now();

  constructor(private readonly policy: Required<RetryPolicy>, private readonly signal?: AbortSignal) {}

  get remaining(): number {
    return Math.max(0, this.policy.totalMs - (performance.now() - this.started));
  }

  /** Waits until the next attempt is due. Returns false at once if no attempt is left. */
  async wait(retryAfter = 0): Promise<boolean> {
    const longest = Math.min(this.policy.firstDelayMs * 2 ** (this.attempts - 1), this.policy.maxDelayMs);
    const delay = Math.max(retryAfter, longest * (1 + Math.random()) / 2);
    if (this.attempts >= this.policy.attempts || delay >= this.remaining) {
      return false;
    }

    await within(new Promise(() => {}), delay, this.signal);
    this.attempts++;
    return true;
  }
}

/** The promise's result, or undefined if it takes longer. Throws the signal's reason. */
export async function within<T>(promise: Promise<T>, milliseconds: number, signal?: AbortSignal): Promise<T | undefined> {
  signal?.throwIfAborted();
  let end = () => {};
  const ended = new Promise<undefined>(resolve => end = () => resolve(undefined));
  const timer = setTimeout(end, Math.min(milliseconds, 2 ** 31 - 1));
  signal?.addEventListener('abort', end);
  try {
    const result = await Promise.race([promise, ended]);
    signal?.throwIfAborted();
    return result;
  } finally {
    clearTimeout(timer);
    signal?.removeEventListener('abort', end);
  }
}
