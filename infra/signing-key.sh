#!/bin/sh
# Makes the signing key, once, where azd has made the vault. It is made here and not by a silo, since a silo has no disk to
# keep it on, and it is never replaced: receipts already issued are verified with its public half. With it comes the key of the
# first administrator: a service without any would belong to whoever on the network makes one first.
set -eu

# The role that lets the deployer in was granted a moment ago, and a grant takes minutes to be known everywhere.
tries=30
until names=$(az keyvault secret list --vault-name "$AZURE_KEY_VAULT_NAME" --query '[].name' --output tsv); do
  tries=$((tries - 1))
  if [ "$tries" -eq 0 ]; then
    echo "The vault $AZURE_KEY_VAULT_NAME cannot be read: see what az says above." >&2
    exit 1
  fi
  sleep 10
done

# Then silos may run already, and those who use them without a key are not to be locked out.
# A Windows az under WSL prints carriage returns.
if printf '%s\n' "$names" | tr -d '\r' | grep -qx signing-key; then
  exit 0
fi

umask 077
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT

keep() {
  az keyvault secret set --vault-name "$AZURE_KEY_VAULT_NAME" --name "$1" --file "$folder/$1" --encoding utf-8 --output none
}

# The silos get only its hash (SYNOD_FIRST_KEY), which azd hands them.
random=$(openssl rand -base64 32 | tr '+/' '-_' | tr -d '=')
printf 'synod_%s' "$random" >"$folder/first-key"
hash=$(openssl dgst -sha256 -r "$folder/first-key" | cut -d ' ' -f 1)
keep first-key
azd env set SYNOD_FIRST_KEY "$hash" --environment "$AZURE_ENV_NAME"

# Last: what fails before it is done again by the next run.
openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out "$folder/signing-key"
keep signing-key
echo "The vault $AZURE_KEY_VAULT_NAME has a new signing key and the first administrator's key. Keep copies elsewhere (docs/operate/azure.md)."
