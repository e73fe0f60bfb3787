#!/usr/bin/env bash
# An operator with the signing key tries to show two customers different books (docs/operate/witnesses.md). It needs synod and curl.
. "$(dirname "${BASH_SOURCE[0]}")/setup.sh"

verify() {
    for customer in ada bob; do
        if synod receipt verify "$customer.tlog-proof" --key bank.keys "$@" 2>&1; then
            echo "-> $customer accepts"
        else
            echo "-> $customer refuses"
        fi
    done
}

echo "== The bank has 100.00. Its operator makes a second store, with the same history and key."
synod account open vault --asset USD/2 --normal-side debit > /dev/null
for account in reserve ada bob; do synod account open "$account" --asset USD/2 > /dev/null; done
synod transfer --id deposit --debit vault --credit reserve --amount 100.00 > /dev/null
synod backup --data service -o backup --key-kept-elsewhere > /dev/null
synod restore backup --replace --nothing-lost --key service/signing.key --data fork > /dev/null

# The fork asks the same witnesses, but hands out its receipts with whatever cosignatures it has.
sed 's/^quorum .*/quorum none/' bank.policy > fork.policy
serve fork --witnesses fork.policy

echo "== He pays the same 100.00 to Ada in one store, and to Bob in the other."
synod transfer --id payout --debit reserve --credit ada --amount 100.00 > /dev/null
synod receipt get payout --witnessed -o ada.tlog-proof
await says "$service" "cosigned by w1.example, w2.example, w3.example"
synod transfer --id payout --debit reserve --credit bob --amount 100.00 --server "$fork" > /dev/null
synod receipt get payout --witnessed --server "$fork" > /dev/null
for name in w1 w2 w3; do await says "$fork" "$name.example has another tree"; done
synod receipt get payout --witnessed -o bob.tlog-proof --server "$fork"

echo "== With the key alone, both receipts verify."
verify
echo "== With the policy, only one does."
verify --witnesses bank.policy

for name in service fork w1; do
    echo "== synod status of $name"
    synod status --server "${!name}"
done
