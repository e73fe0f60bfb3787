// @ts-check
// What the tab keeps in memory for the signed-in caller. It is dropped when that caller leaves.

/** @type {Map<unknown, unknown>[]} */
const memories = [];

/** @type {string | null} */
let present = null;

/** @returns {Map<any, any>} A map that is emptied whenever the caller changes. */
export function callersMap() {
  const memory = new Map();
  memories.push(memory);
  return memory;
}

/** @param {Api.Caller | null} caller Null if nobody is signed in. */
export function noteCaller(caller) {
  const identity = caller && JSON.stringify([caller.kind, caller.name, caller.author]);
  if (identity !== present) {
    memories.forEach(memory => memory.clear());
  }

  present = identity;
}
