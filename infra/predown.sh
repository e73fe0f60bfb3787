#!/bin/sh
# Runs before 'azd down'. azd selects the resource group by the environment's name, which another application may have too.
# A lock stops the group's deletion, but with --purge azd has deleted the logs permanently by then.
set -eu
# shellcheck source=infra/ask.sh
. "$(dirname "$0")/ask.sh"

group=rg-$AZURE_ENV_NAME

# Without a subscription, azd deletes nothing.
[ -n "${AZURE_SUBSCRIPTION_ID-}" ] || exit 0

sh "$(dirname "$0")/check-owner.sh" "$group" --or-untagged

ask group exists --name "$group"
[ "$answer" = true ] || exit 0

ask lock list --resource-group "$group" --query "[?name=='synod-protect'].id"
locks=$(printf %s "$answer" | tr '\n' ' ')
[ -n "$locks" ] || exit 0

echo "predown.sh: $group is locked, since it holds the ledgers, their backup and the signing key. Nothing was deleted." \
  "To delete it permanently, take a backup elsewhere, run this command, and try again:" >&2
echo "az lock delete --subscription $AZURE_SUBSCRIPTION_ID --ids $locks" >&2
exit 1
