#!/bin/sh
# Makes the signing key, once, where azd has made the vault. It is made here and not by a silo, since a silo has no disk to
# keep it on, and it is never replaced: receipts already issued are verified with its public half. With it comes the key of the
# first administrator: a service without any would belong to whoever on the network makes one first.
# It also makes the certificate of the ports for Orleans clients, which they recognize by its hash.
set -eu
cd "$(dirname "$0")/.."

secret() {
  az keyvault secret "$@" --vault-name "$AZURE_KEY_VAULT_NAME" --subscription "$AZURE_SUBSCRIPTION_ID"
}

# A Windows az under WSL prints carriage returns.
has() {
  printf '%s\n' "$names" | tr -d '\r' | grep -qx "$1"
}

keep() {
  secret set --name "$1" --file "$folder/$1" --encoding utf-8 --output none
}

# The LibreSSL of macOS names the curve only on request.
make_key() {
  openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -pkeyopt ec_param_enc:named_curve -out "$folder/$1"
}

# Leaves the certificate and its key in the folder. It does not expire in practice, since a new one needs a change of every client app.
provide_certificate() {
  if has gateway-certificate; then
    pem=$(secret show --name gateway-certificate --query value --output tsv)
    printf '%s\n' "$pem" | tr -d '\r' >"$folder/gateway-certificate"
    return
  fi

  make_key gateway-certificate
  pem=$(openssl req -new -x509 -sha256 -key "$folder/gateway-certificate" -subj /CN=synod -days 36500)
  printf '%s\n' "$pem" >>"$folder/gateway-certificate"
  keep gateway-certificate
}

give_certificate_hash_to_azd() {
  openssl x509 -in "$folder/gateway-certificate" -outform DER -out "$folder/certificate.der"
  hash=$(openssl dgst -sha256 -r "$folder/certificate.der")
  azd env set SYNOD_CERTIFICATE_HASH "${hash%% *}" --environment "$AZURE_ENV_NAME"
}

# The silos get only the hash of the first key.
give_hash_to_azd() {
  hash=$(openssl dgst -sha256 -r "$folder/first-key")
  azd env set SYNOD_FIRST_KEY "${hash%% *}" --environment "$AZURE_ENV_NAME"
}

# The role that lets the deployer in was granted a moment ago, and a grant takes minutes to be known everywhere.
tries=30
until names=$(secret list --query '[].name' --output tsv); do
  tries=$((tries - 1))
  if [ "$tries" -eq 0 ]; then
    echo "The vault $AZURE_KEY_VAULT_NAME cannot be read: see what az says above." >&2
    exit 1
  fi
  sleep 10
done

# A relative path, which a Windows az finds too. The keys must not stay in the clone, also after Ctrl+C.
mkdir -p .azure
umask 077
folder=$(mktemp -d .azure/keys.XXXXXX)
trap 'rm -rf "$folder"' EXIT
trap 'exit 1' HUP INT TERM

provide_certificate
give_certificate_hash_to_azd

# Silos may run already. So no first key is made now: their store may have its keys.
if has signing-key; then
  # azd keeps the hash only in the local folder .azure. Without it, a new clone would start a new store that needs no key.
  if has first-key && [ -z "${SYNOD_FIRST_KEY-}" ]; then
    key=$(secret show --name first-key --query value --output tsv)
    printf %s "$key" | tr -d '\r' >"$folder/first-key"
    give_hash_to_azd
  fi
  exit 0
fi

random=$(openssl rand -base64 32 | tr '+/' '-_' | tr -d '=')
printf 'synod_%s' "$random" >"$folder/first-key"
keep first-key
give_hash_to_azd

# Only a new environment: an existing one keeps its setting.
azd env set SYNOD_SLEEP_AFTER "${SYNOD_SLEEP_AFTER-10m}" --environment "$AZURE_ENV_NAME"

# Three hours fit the default schedule only.
[ -n "${SYNOD_BACKUP_CRON-}" ] || azd env set SYNOD_WARN_BACKUP_AGE "${SYNOD_WARN_BACKUP_AGE-3h}" --environment "$AZURE_ENV_NAME"

# Last: what fails before it is done again by the next run.
make_key signing-key
keep signing-key
echo "The vault $AZURE_KEY_VAULT_NAME has a new signing key and the first administrator's key. Keep copies elsewhere (docs/operate/azure.md)."
