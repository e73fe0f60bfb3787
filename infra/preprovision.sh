#!/bin/sh
# Runs before azd provisions anything. In a new environment, azd may not know the subscription yet.
set -eu

fail() {
  echo "preprovision.sh: $*" >&2
  exit 1
}

# Asks Azure, since azd's own values outlast a deleted resource group.
has_run_a_silo() {
  [ -n "${AZURE_SUBSCRIPTION_ID-}" ] &&
    az containerapp list --subscription "$AZURE_SUBSCRIPTION_ID" --resource-group "rg-$AZURE_ENV_NAME" \
      --query '[].properties.latestReadyRevisionName' --output tsv | grep -q '^silo-'
}

# keep NAME DEFAULT: reads a deployed value, and saves it if the variable is unset and its default would change it.
keep() {
  IFS= read -r value || value=''
  if printenv "$1" >/dev/null || [ "${value:-$2}" = "$2" ]; then return; fi
  echo "$1 is not set here, so it stays '$value'."
  azd env set "$1" "$value" --environment "$AZURE_ENV_NAME" </dev/null
  export "$1=$value"
}

# azd keeps settings only on the computer that set them. On another, the defaults would give the silos other storage accounts.
keep_settings() {
  deployments="[?tags.\"azd-env-name\" == '$AZURE_ENV_NAME' && properties.provisioningState == 'Succeeded']" query=''
  for parameter in acceptorAccounts acceptorNumbers protect indexGib indexSubnet; do
    query="${query:+$query,}not_null($parameter.value,'')"
  done
  values=$(az deployment sub list --subscription "$AZURE_SUBSCRIPTION_ID" --output tsv \
    --query "sort_by($deployments, &properties.timestamp)[-1].properties.parameters.[$query]") ||
    fail "az cannot read the settings of the last provisioning. Run 'az login', and try again."
  {
    keep SYNOD_ACCEPTOR_ACCOUNTS 1
    keep SYNOD_ACCEPTOR_NUMBERS ''
    keep SYNOD_PROTECT false
    keep SYNOD_INDEX_GIB 0
    keep SYNOD_INDEX_SUBNET 10.0.255.0/28
  } <<END
$(printf %s "$values" | tr -d '\r')
END
}

[ -z "${AZURE_SUBSCRIPTION_ID-}" ] || keep_settings

case ${SYNOD_PROTECT:-false} in
  false) ;;
  true)
    has_run_a_silo || fail "SYNOD_PROTECT is true, but az finds no silo that has started in rg-$AZURE_ENV_NAME." \
      "For a new environment, set it to false until 'azd up' has succeeded. If the group was deleted by mistake, recover its" \
      "storage accounts first: provisioning would make that impossible (docs/operate/azure.md)."
    ;;
  *) fail "SYNOD_PROTECT is true or false, which '$SYNOD_PROTECT' is not." ;;
esac

# An environment in its own network needs this provider, and a deployment registers only those of its resources.
[ -z "${AZURE_SUBSCRIPTION_ID-}" ] ||
  az provider register --namespace Microsoft.ContainerService --subscription "$AZURE_SUBSCRIPTION_ID" --wait
