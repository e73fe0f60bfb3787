#!/bin/sh
# Usage: check-owner.sh GROUP [--or-untagged]
# Fails if the resource group exists and is not this application's. The other scripts run it before they change anything.
# main.bicep tags the group with the id in application.yaml. With --or-untagged, the application's own group may still lack that tag.
set -eu
# shellcheck source=infra/ask.sh
. "$(dirname "$0")/ask.sh"

group=$1
own_name="Give this environment a name that is unique in the subscription: 'azd env new NAME'."

# True if this azd environment has deployed an image to the group's registry. 'azd env refresh' copies outputs, but no image.
has_deployed_here() {
  ask acr list --resource-group "$group" --query '[].loginServer'
  [ -n "${SERVICE_JOBS_IMAGE_NAME-}" ] && printf '%s\n' "$answer" | grep -Fqx "${SERVICE_JOBS_IMAGE_NAME%%/*}"
}

is_claimed() {
  [ "${SYNOD_CLAIM_GROUP-}" = "$group" ] || has_deployed_here
}

has_accounts() {
  ask storage account list --resource-group "$group" --query "[?starts_with(name, 'stsynod')].name"
  [ -n "$answer" ]
}

id=$(tr -d "\r\"'" <"$(dirname "$0")/application.yaml" | sed -En 's/^id: +([A-Za-z0-9._-]+) *(#.*)?$/\1/p')
[ -n "$id" ] || fail "infra/application.yaml needs an id of letters, digits and hyphens, which no other application has." \
  "Add this line, and commit it: id: app-$(openssl rand -hex 8)"

ask group exists --name "$group"
[ "$answer" = true ] || exit 0

ask group show --name "$group" --query tags.synodApplication
if [ "$answer" = "$id" ]; then
  # All clones of Synod's repository have this id, so the tag does not tell whose deployment it is.
  if [ "$id" = synod ] && ! is_claimed && has_accounts; then
    fail "The resource group $group holds a deployment from another clone of Synod. Nothing was changed." \
      "If it is yours, run 'azd env set SYNOD_CLAIM_GROUP $group', and try again. If it is not: $own_name"
  fi
  exit 0
fi

[ -z "$answer" ] || fail "The resource group $group belongs to the application '$answer', and this one is '$id'. Nothing was changed." \
  "$own_name If both are the same application, restore its id in infra/application.yaml."

has_accounts || fail "The resource group $group exists, and holds no Synod deployment. 'azd down' would delete all that it holds," \
  "so nothing was changed. $own_name"

is_claimed ||
  fail "The resource group $group holds a Synod deployment that names no application, as those of version 1.10 do. Nothing was changed." \
    "If it is this application's, run 'azd env set SYNOD_CLAIM_GROUP $group' and 'azd provision'. If it is not: $own_name"

[ "${2-}" = --or-untagged ] || fail "The resource group $group has no tag for its application yet, so nothing was changed." \
  "Run 'azd provision', which adds the tag and the locks against deletion, and then try again."
