import type { ItemResult, Problem, ProblemCode } from './models.js';

/** The last part of a problem's type, such as `insufficient-funds`. A newer service may have more codes. Empty without a problem. */
export function codeOf(problem?: { type?: string } | null): ProblemCode | (string & {}) {
  return /^urn:synod:problem:(.+)$/.exec(problem?.type ?? '')?.[1] ?? '';
}

/** The base of this client's errors. */
export class SynodError extends Error {
  override name = 'SynodError';
}

/** A request has failed. `status` and `problem` are those of its last attempt: 0 and empty if that had no answer. */
export abstract class RequestError extends SynodError {
  readonly code: ReturnType<typeof codeOf>;

  constructor(message: string, readonly status: number, readonly problem: Partial<Problem>, options?: ErrorOptions) {
    super(message, options);
    this.code = codeOf(problem);
  }
}

/** The service has refused the request. Nothing happened. */
export class Refused extends RequestError {
  override name = 'Refused';

  /** `followsUnknown` is true if an earlier attempt got no answer. A change that is refused for its revision may then have been applied. */
  constructor(message: string, status: number, problem: Partial<Problem>, readonly followsUnknown = false) {
    super(message, status, problem);
  }
}

/** The service cannot answer now. Nothing happened: ask again later. */
export class Unavailable extends RequestError {
  override name = 'Unavailable';
}

/** The write may have happened, or may still happen. Repeat it with the same id. */
export class OutcomeUnknown extends RequestError {
  override name = 'OutcomeUnknown';
}

/** Some items of a batch have a `problem`. The others took effect. */
export class ItemsFailed extends SynodError {
  override name = 'ItemsFailed';

  /** @param results One for each item, in order. Status 504 is an unknown outcome. */
  constructor(readonly results: ItemResult[]) {
    const failed = results.filter(result => result.status >= 300);
    super(`${failed.length} of ${results.length} items failed. The first is '${failed[0].id}': ${failed[0].problem?.detail}`);
  }
}

/** The webhook exists, but the only answer with its secret was lost. Call `webhooks.newSecret`. */
export class SecretLost extends SynodError {
  override name = 'SecretLost';
}

/** The answer is not one of this API. A write may have happened. */
export class ProtocolError extends SynodError {
  override name = 'ProtocolError';
}

/** The request to a webhook's receiver is not from the service, or is too old. */
export class InvalidWebhook extends SynodError {
  override name = 'InvalidWebhook';
}
