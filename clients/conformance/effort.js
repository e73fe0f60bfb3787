// What runs for each commit, and what SYNOD_LONG_TESTS=1 adds.

import test from 'node:test';

/** True in `.ci/run --long`, which leaves out the tests of each commit. */
const isOnlyLong = process.env.SYNOD_LONG_TESTS === 'only';

export const isLong = isOnlyLong || process.env.SYNOD_LONG_TESTS === '1';

/** True in `.ci/run --soak`, which repeats more. */
export const isSoak = process.env.SYNOD_SOAK_TESTS === '1';

export const shortTest = (...parts) => isOnlyLong || test(...parts);

/** Declares a test only in a long run, since CI fails if one is skipped. */
export const longTest = (...parts) => isLong && test(...parts);

/** The distance between the bytes of a file that a test changes. It shares no factor with 7 or 8, so every bit has its turn. */
export const STRIDE = isSoak ? 1 : 5;
