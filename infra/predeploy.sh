#!/bin/sh
# Saves the settings of the jobs' last deployment as SYNOD_DEPLOYED_*. jobs.bicepparam takes them for variables that are unset, since azd
# keeps settings only on the computer that set them.
set -eu
# shellcheck source=infra/ask.sh
. "$(dirname "$0")/ask.sh"

sh "$(dirname "$0")/check-owner.sh" "$AZURE_RESOURCE_GROUP"

# save_deployed CONDITION NAME:PARAMETER...
save_deployed() {
  deployments="[?$1 && properties.provisioningState == 'Succeeded']" query=''
  shift
  for setting in "$@"; do query="${query:+$query,}not_null(${setting#*:}.value,'')"; done
  ask deployment group list --resource-group "$AZURE_RESOURCE_GROUP" \
    --query "sort_by($deployments, &properties.timestamp)[-1].properties.parameters.[$query]"

  printf '%s\n' "$answer" | for setting in "$@"; do
    IFS= read -r value || value=''
    azd env set "SYNOD_DEPLOYED_${setting%:*}" "$value" --environment "$AZURE_ENV_NAME" </dev/null
  done
}

save_deployed properties.parameters.siloCount SILO_COUNT:siloCount

# 'roll.sh --scale' deploys the same template without the backup job.
save_deployed 'properties.parameters.backupFolder && !(properties.parameters.onlyHealth.value)' \
  SILO_CPUS:siloCpus SERVICE_ID:serviceId BACKUP_CRON:backupCron BACKUP_TIMEOUT:backupTimeout BACKUP_FOLDER:backupFolder

save_deployed properties.parameters.certificateHash CERTIFICATE_HASH:certificateHash
[ -n "${SYNOD_CERTIFICATE_HASH-$answer}" ] || fail "This azd environment does not know the certificate of the ports for Orleans clients," \
  "so nothing was changed. Run 'azd hooks run postprovision', which creates it if the vault has none, and try again." \
  "Orleans client apps then need its hash (docs/operate/azure.md)."
