#!/usr/bin/env bash
# On Linux, with Node: the service's processor time for a transaction with three witnesses and with none, and the wait for a receipt.
. "$(dirname "${BASH_SOURCE[0]}")/setup.sh"
node "$sample/measure.mjs" "$service" "$(cat service.pid)" "${PAIRS:-10}"
