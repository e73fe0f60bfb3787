#!/usr/bin/env bash
# Starts three machines on this computer, and starts each again when it ends, as systemd would. Ctrl+C stops them.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/settings.sh"

supervise() {
  trap 'kill "$(cat "$work/$1.pid")" 2>/dev/null; wait; exit' TERM
  while true; do
    # Real machines all have the same line, without the three options for ports.
    $synod serve --machines "$machines" --data "$work/$1" --key "$work/signing.key" --urls "http://127.0.0.1:$((port + $1))" \
      --machine-port $((port + 10 + $1)) --silo-port $((port + 20 + $1)) --gateway-port $((port + 30 + $1)) >>"$work/$1.log" 2>&1 &
    echo $! >"$work/$1.pid"
    wait $! || true
    sleep 5
  done
}

mkdir -p "$work"
trap 'kill $(jobs -p); wait' EXIT

# The first machine makes the signing key. Real machines each get a copy of it.
supervise 1 &
until [ -f "$work/signing.key" ]; do sleep 0.2; done
supervise 2 &
supervise 3 &

for n in 1 2 3; do
  until curl -fs "http://127.0.0.1:$((port + n))/health/ready" >/dev/null; do sleep 0.5; done
done
echo "Ready at $SYNOD_SERVER. The logs are in $work."
wait
