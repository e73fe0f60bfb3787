// @ts-check

const kinds = {
  shardOpened: 1, accountOpened: 2, posted: 3, reserved: 4, pendingPosted: 5, pendingVoided: 6, pendingExpired: 7, ledgerCreated: 8,
  postedAcrossShards: 9, reservedAcrossShards: 10, prepared: 11, holdCommitted: 12, holdReleased: 13, aborted: 14, timePassed: 15,
  accountChanged: 16, booksClosed: 17, settingChanged: 18, balanceStated: 19, signerChanged: 20,
  authorsNamed: 21, metadataChanged: 22, orderTaken: 23, acceptorsChanged: 24, chartSet: 30, closedBalanceStated: 31,
  ledgerStateChanged: 32, shardStateChanged: 33, grantExpiryChanged: 34, pendingReplaced: 35, accountLimited: 36, dayBegun: 37,
  accountLimitedWithTerms: 38, limitPeriodSet: 39, limitsPassed: 40, limitWarned: 41, accountLimitedWithThresholds: 42,
  limitWarnedWithCause: 43, grantKept: 48,
};

/** The kinds of entries (docs/reference/formats.md, "Entry"). */
export const Kind = Object.freeze(kinds);

/** The kinds that give a transaction its id. */
export const CREATIONS = [Kind.posted, Kind.reserved, Kind.postedAcrossShards, Kind.reservedAcrossShards];

export const RESERVATIONS = [Kind.reserved, Kind.reservedAcrossShards];
