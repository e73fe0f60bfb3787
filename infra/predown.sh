#!/bin/sh
# Runs before 'azd down', which deletes the resource groups of a deployment that it selects by the environment's name. This hook fails
# unless that deployment is this environment's, and its group belongs to this application and has no lock.
set -eu
# shellcheck source=infra/ask.sh
. "$(dirname "$0")/ask.sh"

group=rg-$AZURE_ENV_NAME

# A lock stops the group's deletion, but with --purge azd has deleted the logs permanently by then.
refuse_locks() {
  ask lock list --resource-group "$group" --query "[?name=='synod-protect'].id"
  locks=$(printf %s "$answer" | tr '\n' ' ')
  [ -n "$locks" ] || return 0

  echo "predown.sh: $group is locked, since it holds the ledgers, their backup and the signing key. Nothing was deleted." \
    "To delete it permanently, take a backup elsewhere, run this command, and try again:" >&2
  echo "az lock delete --subscription $AZURE_SUBSCRIPTION_ID --ids $locks" >&2
  exit 1
}

# Leaves the subscription's deployments in $answer, the oldest first. The last column is '-', unless main.bicep has made the deployment,
# or it is the empty one with which 'azd down' ends.
list_deployments() {
  tags="not_null(tags.\"azd-env-name\", '-'), not_null(tags.\"azd-project-name\", '-')"
  origin="not_null(properties.parameters.acceptorAccounts.value, tags.\"azd-deploy-reason\", '-')"
  ask deployment sub list --query "sort_by(@, &properties.timestamp)[].[properties.provisioningState, name, $tags, $origin]"
}

# azd selects the last finished deployment that has the environment's name as its tag or name. Newer versions skip those of other projects.
# Without one, it selects a deployment whose name only contains the environment's, such as that of shop-prod for shop.
# Sets $is_own if every version selects one of this environment, and otherwise leaves the name of a candidate in $other.
find_selected_deployment() {
  own_project=$(tr -d "\r\"'" <"$(dirname "$0")/../azure.yaml" | sed -En 's/^name: +([^#]*[^# ]).*/\1/p')
  is_own=false other=''
  list_deployments
  while IFS=$(printf '\t') read -r state name environment project origin; do
    case $state in Succeeded | Failed) ;; *) continue ;; esac
    case $name in *"$AZURE_ENV_NAME"*) other=$name ;; esac
    [ "$environment" = "$AZURE_ENV_NAME" ] || [ "$name" = "$AZURE_ENV_NAME" ] || continue

    is_own=false other=$name
    case $project in - | "$own_project") [ "$origin" = - ] || is_own=true ;; esac
  done <<END
$answer
END
}

# Without a subscription, azd deletes nothing.
[ -n "${AZURE_SUBSCRIPTION_ID-}" ] || exit 0

sh "$(dirname "$0")/check-owner.sh" "$group" --or-untagged
ask group exists --name "$group"
has_group=$answer
[ "$has_group" != true ] || refuse_locks

find_selected_deployment
if $is_own; then exit 0; fi

[ "$has_group" != true ] || fail "azd would not select the deployment of $group from the subscription's history, so nothing was deleted." \
  "To delete that group permanently, run 'az group delete --subscription $AZURE_SUBSCRIPTION_ID --name $group'."
[ -z "$other" ] || fail "There is nothing to delete, since $group does not exist. azd was stopped, because it could take the deployment" \
  "'$other' for that of the environment $AZURE_ENV_NAME, and delete its resources."
