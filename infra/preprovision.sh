#!/bin/sh
# Runs before azd provisions anything. azd keeps settings only on the computer that set them, so on another computer the defaults would
# give the silos other storage accounts. This hook saves the deployed settings as SYNOD_DEPLOYED_*, which main.parameters.json takes for
# variables that are unset. It refuses another application's resource group, and settings that drop or recreate a storage account.
set -eu
# shellcheck source=infra/ask.sh
. "$(dirname "$0")/ask.sh"

# Each variable, with its parameter in main.bicep.
settings='SYNOD_ACCEPTOR_ACCOUNTS:acceptorAccounts SYNOD_ACCEPTOR_NUMBERS:acceptorNumbers SYNOD_LOCKS:deletionLocks'
# Up to version 1.10, the index could be on a file share of this size.
share_size=SYNOD_INDEX_GIB
read_settings="$settings $share_size:indexGib"
group=rg-$AZURE_ENV_NAME
succeeded="properties.provisioningState == 'Succeeded'"

# ask_deployment CONDITION QUERY: asks for properties of the environment's last such deployment.
ask_deployment() {
  ask deployment sub list --query "sort_by([?tags.\"azd-env-name\" == '$AZURE_ENV_NAME' && $1], &properties.timestamp)[-1].properties.$2"
}

# read_deployment CONDITION: leaves the settings of the last such deployment in $deployed, one on each line. It is empty if there is none.
read_deployment() {
  query=''
  for setting in $read_settings; do
    query="${query:+$query,}not_null(${setting#*:}.value,'')"
  done
  ask_deployment "$1" "parameters.[$query]"
  deployed=$answer
}

# deployed_value VARIABLE
deployed_value() {
  printf '%s\n' "$deployed" | for setting in $read_settings; do
    IFS= read -r value || value=''
    if [ "${setting%:*}" = "$1" ]; then echo "$value"; fi
  done
}

# next_value VARIABLE: prints the value that azd will deploy, or nothing for the default.
next_value() {
  printenv "$1" || deployed_value "$1"
}

# Leaves the names of the acceptors' storage accounts in $accounts, and those of all accounts in $all_accounts.
list_accounts() {
  accounts='' all_accounts=''
  ask group exists --name "$group"
  [ "$answer" = true ] || return 0

  ask storage account list --resource-group "$group" --query "[?starts_with(name, 'st')].name"
  all_accounts=$(printf %s "$answer" | tr '\n' ' ')
  accounts=$(printf '%s\n' "$answer" | grep '^stsynod' | paste -sd ' ' -)
}

# Leaves them in $deployed. $has_succeeded is true if all of their accounts were created.
find_deployed_settings() {
  has_succeeded=true
  read_deployment "$succeeded"
  [ -z "$deployed" ] || return 0

  has_succeeded=false
  [ -n "$accounts" ] || return 0

  # A first provisioning may have created the accounts, and then failed.
  read_deployment properties.parameters.acceptorAccounts
  [ -z "$deployed" ] || return 0

  unset_variables=''
  for variable in SYNOD_ACCEPTOR_ACCOUNTS SYNOD_ACCEPTOR_NUMBERS; do
    printenv "$variable" >/dev/null || unset_variables="$unset_variables $variable"
  done
  [ -z "$unset_variables" ] || fail "$group has the storage accounts $accounts, but their settings are gone from the subscription's" \
    "deployment history. Give each of these its deployed value with 'azd env set':$unset_variables"
}

# account_numbers COUNT LIST: prints the numbers in the accounts' names, as main.bicep derives them.
account_numbers() {
  case $2 in
    *[!0-9,\ ]*) fail "SYNOD_ACCEPTOR_NUMBERS is a list of numbers such as 2,3,4, which '$2' is not." ;;
    ?*) echo "$2" | tr -d ' ' | tr , ' ' ;;
    *) if [ "$1" = 3 ]; then echo 1 2 3; else echo 1; fi ;;
  esac
}

# difference WORDS OTHERS: prints the words that are not among the others, with commas between them.
difference() {
  rest=''
  for word in $1; do
    case " $2 " in
      *" $word "*) ;;
      *) rest="${rest:+$rest,}$word" ;;
    esac
  done
  echo "$rest"
}

# is_replacement OLD NEW: true if the new numbers replace one of several accounts by a new one, whose number is above all the old ones.
# A single account cannot be replaced so, since no other one has the votes to copy.
# A lower number is that of an account which was replaced before, and comes from a computer with outdated settings.
is_replacement() {
  case $1 in *' '*) ;; *) return 1 ;; esac
  case $(difference "$1" "$2") in *,*) return 1 ;; esac
  added=$(difference "$2" "$1" | tr , ' ')
  [ -n "$added" ] || return 1
  for new in $added; do
    for old in $1; do
      [ "$new" -gt "$old" ] || return 1
    done
  done
}

refuse_to_drop_accounts() {
  dropped=$(difference "$before" "$after")
  if [ -z "$dropped" ] || [ "$dropped" = "${SYNOD_DROP_ACCOUNTS-}" ] || is_replacement "$before" "$after"; then return; fi

  fail "The deployed storage accounts have the numbers $before, but SYNOD_ACCEPTOR_ACCOUNTS and SYNOD_ACCEPTOR_NUMBERS here give $after." \
    "To keep the deployed ones, remove both variables from .azure/$AZURE_ENV_NAME/.env and from your shell or pipeline." \
    "If the silos really must lose accounts, run 'azd env set SYNOD_DROP_ACCOUNTS $dropped'."
}

# Azure can recover a deleted account only until its name is used again. A name ends with 13 characters that follow the number.
refuse_to_recreate_accounts() {
  existing=$(echo "$accounts" | sed -E 's/stsynod([0-9]+)[a-z0-9]{13}/\1/g')
  added=$(difference "$after" "$before" | tr , ' ')
  missing=$(difference "$after" "$existing $added")
  [ -z "$missing" ] || fail "The storage accounts with these numbers were deployed, and are no longer in $group: $missing." \
    "Provisioning would create empty ones under their names, and Azure could then no longer recover them. Recover them, or give their" \
    "replacements new numbers in SYNOD_ACCEPTOR_NUMBERS (docs/operate/azure.md). To start afresh, run 'azd env new NAME'."
}

# The same for the accounts of the backup and of grain state, whose names are fixed.
refuse_to_recreate_other_accounts() {
  ask_deployment "$succeeded" 'outputResources[].id'
  created=$(printf '%s\n' "$answer" | sed -En 's,.*/storageAccounts/(st(backup|grains)[a-z0-9]+)$,\1,p' | sort -u)
  missing=$(difference "$created" "$all_accounts")
  if [ -z "$missing" ] || [ "$missing" = "${SYNOD_RECREATE_ACCOUNTS-}" ]; then return; fi

  fail "These storage accounts were deployed, and are no longer in $group: $missing. Provisioning would create empty ones under their" \
    "names, and Azure could then no longer recover them. Recover them (docs/operate/azure.md), or give up their data with" \
    "'azd env set SYNOD_RECREATE_ACCOUNTS $missing'."
}

check_accounts() {
  before=$(account_numbers "$(deployed_value SYNOD_ACCEPTOR_ACCOUNTS)" "$(deployed_value SYNOD_ACCEPTOR_NUMBERS)")
  after=$(account_numbers "$(next_value SYNOD_ACCEPTOR_ACCOUNTS)" "$(next_value SYNOD_ACCEPTOR_NUMBERS)")
  refuse_to_drop_accounts
  $has_succeeded || return 0

  refuse_to_recreate_accounts
  refuse_to_recreate_other_accounts
}

check_locks() {
  case ${SYNOD_LOCKS-} in
    '' | true | false) ;;
    *) fail "SYNOD_LOCKS is true or false, which '$SYNOD_LOCKS' is not." ;;
  esac
}

# Asks Azure, since azd's own values outlast a deleted resource group.
has_run_a_silo() {
  az containerapp list --subscription "$AZURE_SUBSCRIPTION_ID" --resource-group "$group" \
    --query '[].properties.latestReadyRevisionName' --output tsv | grep -q '^silo-'
}

check_protection() {
  case ${SYNOD_PROTECT:-false} in
    false) ;;
    true)
      has_run_a_silo || fail "SYNOD_PROTECT is true, but az finds no silo that has started in $group." \
        "For a new environment, set it to false until 'azd up' has succeeded. If the group was deleted by mistake, recover its" \
        "storage accounts first: provisioning would make that impossible (docs/operate/azure.md)."
      ;;
    *) fail "SYNOD_PROTECT is true or false, which '$SYNOD_PROTECT' is not." ;;
  esac
}

refuse_file_share() {
  size=$(next_value "$share_size")
  [ "${size:-0}" = 0 ] || fail "$share_size is $size, but the index can no longer be on a file share. To move it to blobs, run" \
    "'azd env set $share_size 0' and try again. Once the silos run on blobs, delete the share's storage account, whose name begins" \
    "with stindex."
}

# azd treats an empty variable like an unset one. An empty one means the default, so nothing is kept for a variable that is set.
save_deployed_settings() {
  for variable in $settings; do
    variable=${variable%:*}
    kept=''
    printenv "$variable" >/dev/null || kept=$(deployed_value "$variable")
    [ -z "$kept" ] || echo "$variable is not set here, so it stays '$kept'."
    azd env set "SYNOD_DEPLOYED_${variable#SYNOD_}" "$kept" --environment "$AZURE_ENV_NAME" </dev/null
  done
}

# 'azd provision' runs this hook before it asks for the subscription, and before it applies --subscription.
[ -n "${AZURE_SUBSCRIPTION_ID-}" ] || fail "The environment $AZURE_ENV_NAME has no subscription yet, so its deployed settings are" \
  "unknown. Run 'azd env set AZURE_SUBSCRIPTION_ID ID', and try again. 'az account list --output table' shows the ids."

# The number of acceptors is fixed with the store, so an empty variable must not give an existing environment the default.
[ -n "${SYNOD_ACCEPTOR_ACCOUNTS-}" ] || unset SYNOD_ACCEPTOR_ACCOUNTS

sh "$(dirname "$0")/check-owner.sh" "$group" --or-untagged
list_accounts
find_deployed_settings
[ -z "$deployed" ] || check_accounts
check_locks
check_protection
refuse_file_share

# check-owner.sh must know this environment as the group's owner before it has deployed an image.
[ "${SYNOD_CLAIM_GROUP-}" = "$group" ] || azd env set SYNOD_CLAIM_GROUP "$group" --environment "$AZURE_ENV_NAME" </dev/null

# These permissions are for this run. A later one on this computer must not apply them to accounts that were added or lost meanwhile.
[ -z "${SYNOD_DROP_ACCOUNTS-}" ] || azd env set SYNOD_DROP_ACCOUNTS '' --environment "$AZURE_ENV_NAME" </dev/null
[ -z "${SYNOD_RECREATE_ACCOUNTS-}" ] || azd env set SYNOD_RECREATE_ACCOUNTS '' --environment "$AZURE_ENV_NAME" </dev/null
save_deployed_settings

# azd skips a provisioning with unchanged parameters if the group exists, even though a recovery has left it without roles and locks.
azd env set SYNOD_RUN_ID "$(openssl rand -hex 8)" --environment "$AZURE_ENV_NAME" </dev/null

# An environment in its own network needs this provider, and a deployment registers only those of its resources.
az provider register --namespace Microsoft.ContainerService --subscription "$AZURE_SUBSCRIPTION_ID" --wait
