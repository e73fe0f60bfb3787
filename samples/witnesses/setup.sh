# Shared by the two scripts: starts a service with the ledger "bank", and three followers that cosign. SYNOD is the program.
set -euo pipefail
program=$(realpath "$(command -v "${SYNOD:-synod}")")
sample=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
work=$(mktemp -d)
trap 'kill $(jobs -p) 2>/dev/null; wait; rm -r "$work"' EXIT
cd "$work"
export SYNOD_LEDGER=bank

synod() { "$program" "$@"; }

# serve NAME OPTION...: starts a server on the directory NAME and a free port, and puts its address into the variable NAME.
serve() {
    "$program" serve --data "$1" --urls http://127.0.0.1:0 "${@:2}" > "$1.log" 2>&1 &
    echo $! > "$1.pid"
    until grep -qs '^Listening on' "$1.log"; do
        kill -0 $! || { cat "$1.log"; exit 1; }
        sleep 0.1
    done
    printf -v "$1" %s "$(sed -n 's/^Listening on //p' "$1.log")"
}

# await COMMAND...: repeats a command until it succeeds, for about two minutes.
await() {
    local end=$((SECONDS + 120))
    until "$@"; do
        ((SECONDS < end)) || { echo "Gave up on: $*" >&2; exit 1; }
        sleep 0.2
    done
}

# says URL TEXT: true if the status of a server has the text.
says() { [[ $(curl -fsS "$1/v1/status") == *"$2"* ]]; }

echo "== The service starts with a policy that lists nothing. Three auditors follow it, and cosign."
echo "quorum none" > bank.policy
serve service --origin bank.example --witnesses bank.policy
export SYNOD_SERVER=$service
synod ledger create bank > /dev/null
synod signing-key history -o bank.keys
for name in w1 w2 w3; do
    serve "$name" --follow "$service" --trust bank.keys --cosign "$name.example"
done

echo "== The policy, for the service and its customers: two of the three must cosign."
{
    synod witness logs
    grep -h '^witness ' w1.log w2.log w3.log
    echo "group most 2 w1.example w2.example w3.example"
    echo "quorum most"
} | tee next.policy
mv next.policy bank.policy
await says "$service" "cosigned by w1.example, w2.example, w3.example"
