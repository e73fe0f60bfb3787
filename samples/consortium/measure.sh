#!/usr/bin/env bash
# On Linux, as "run.sh samples/consortium/measure.sh" with a full path: loads the consortium, and in turn a ledger of acme alone.
# Prints the throughput, and the processor time of all four servers for a transaction.
set -euo pipefail

ticks() { for process in $SERVERS; do cat "/proc/$process/stat"; done | awk '{ sum += $14 + $15 } END { print sum }'; }

measure() {
    local before result
    before=$(ticks)
    result=$(synod bench --server "$acme" --json --transactions "${@:2}")
    node -p "const r = $result, time = $(($(ticks) - before)) / $(getconf CLK_TCK) * 1e6 / r.transactions;
        '$1: ' + Math.round(r.perSecond) + '/s, ' + time.toFixed(1) + ' us each, median ' + r.p50Ms.toFixed(1) + ' ms, failed ' + r.failed"
}

# The first pass warms the servers up.
for pass in $(seq 0 "${PASSES:-3}"); do
    for load in "400000 --batch 8000 --connections 3" "3000 --connections 32" "200 --connections 1"; do
        measure "$pass consortium $load" $load --ledger trade --as acme
        measure "$pass alone      $load" $load --ledger alone
    done
done
