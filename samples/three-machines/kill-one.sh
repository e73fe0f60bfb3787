#!/usr/bin/env bash
# Pays, kills the machine that leads the ledger, and pays on. Run it while start.sh runs.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/settings.sh"
export SYNOD_LEDGER=shop

$synod ledger create shop >/dev/null
$synod account open world --asset EUR/2 --overdraft unlimited >/dev/null
$synod account open till --asset EUR/2 >/dev/null
$synod transfer --id "before-$$" --debit world --credit till --amount 1.00 >/dev/null

# A silo is named by its address, and the last digit of its port is its machine's number.
leader=$($synod status | sed -nE 's/.*shop\/0 .*127\.0\.0\.1:[0-9]*([123]) .*/\1/p')
echo "Machine $leader leads the ledger, and is killed."
kill -9 "$(cat "$work/$leader.pid")"

$synod transfer --id "after-$$" --debit world --credit till --amount 1.00
$synod account show till
$synod status || true

echo "Waiting until machine $leader is back."
until curl -fs "http://127.0.0.1:$((port + leader))/health/ready" >/dev/null; do sleep 0.5; done
$synod audit "$work/$leader"
