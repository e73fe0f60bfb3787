#!/bin/sh
# Replaces the silos on Azure one at a time (docs/operate/azure.md, "Upgrading"). azd runs it after each deploy. After a failure, run it again.
# It also changes the number of silos, and upgrades their store.
#
# Container Apps starts a new replica before it stops the old one. Two silos at one address declare each other dead, so this script stops
# the old one first.
set -eu
cd "$(dirname "$0")/.."

# SiloProtocol.Version of the source beside this script. Silos of two protocols refuse each other.
protocol=6
pause_seconds=5
# Ten minutes, for the start or the end of a replica.
most_polls=120
most_tries=4
polls_between_notices=12
# The pauses between these tries outlast the 90 s for which a killed silo counts as running.
most_upgrades=4
upgrade_pause_seconds=40
setting_names='s/^((AZURE|SERVICE|SYNOD)_[A-Z_]+)=.*/\1/p'
# Each optional variable, with its parameter in silos.bicep.
optional_settings='SYNOD_SILO_CPUS:siloCpus SYNOD_FAILOVER_AFTER:failoverAfter SYNOD_INDEX_BLOBS:indexBlobs
  SYNOD_ORIGIN:origin SYNOD_SERVICE_ID:serviceId SYNOD_FIRST_KEY:firstKey SYNOD_PUBLIC_URL:publicUrl SYNOD_ISSUER:issuer
  SYNOD_AUDIENCE:audience SYNOD_PERMISSIONS_CLAIM:permissionsClaim SYNOD_CONSOLE_CLIENT_ID:consoleClientId
  SYNOD_CONSOLE_SCOPE:consoleScope SYNOD_WARN_BACKUP_AGE:warnBackupAge SYNOD_SLEEP_AFTER:sleepAfter SYNOD_MAX_FORMAT:maxFormat
  SYNOD_STATE_LIMIT_MIB:stateLimitMib SYNOD_GRAIN_STORAGE:grainStorage'

fail() {
  echo "roll.sh: $*" >&2
  exit 1
}

usage() {
  echo "Usage: infra/roll.sh [--force] [--rebuild N], or infra/roll.sh --together | --scale N | --upgrade-store" >&2
  exit 2
}

# require_number NAME VALUE LEAST MOST
require_number() {
  case $2 in
    '' | *[!0-9]* | 0?* | ???????*) ;;
    *) if [ "$2" -ge "$3" ] && [ "$2" -le "$4" ]; then return; fi ;;
  esac
  fail "$1 is a number from $3 to $4, which '$2' is not."
}

# except WORD [WORD...]: prints the other words.
except() {
  for word in "$@"; do [ "$word" = "$1" ] || printf '%s ' "$word"; done
}

# Runs az, and leaves its output in $answer. A Windows az under WSL prints carriage returns.
try_azure() {
  answer=$(az "$@" --subscription "$AZURE_SUBSCRIPTION_ID" --resource-group "$AZURE_RESOURCE_GROUP" --output tsv) || return
  answer=$(printf %s "$answer" | tr -d '\r')
}

azure() {
  try_azure "$@" || fail "'az $1 $2 $3' failed. Run infra/roll.sh again, with the same options, when its cause is gone."
}

# The same for a call that only reads. It is repeated, since one failure could otherwise leave a silo stopped.
ask() {
  tries=1
  while [ "$tries" -lt "$most_tries" ]; do
    if try_azure "$@"; then return; fi
    tries=$((tries + 1))
    sleep "$pause_seconds"
  done
  azure "$@"
}

# fail_with_logs NUMBERS MESSAGE. Log Analytics may lack the lines of a new environment, and of a container that ends at its start.
fail_with_logs() {
  for failed in $1; do
    for type in system console; do
      echo "The end of the $type log of silo-$failed:"
      if try_azure containerapp logs show --name "silo-$failed" --type "$type" --tail 30; then printf '%s\n' "$answer"; fi
    done
  done >&2
  fail "$2"
}

# wait_until MESSAGE COMMAND N [ARGUMENT...]
wait_until() {
  message=$1 polls=0
  shift
  until "$@"; do
    polls=$((polls + 1))
    [ "$polls" -lt "$most_polls" ] || fail_with_logs "$2" "$message"
    sleep "$pause_seconds"
  done
}

# run_job NAME [OPTION...]: true if the job succeeds. Its own time-out ends the wait.
run_job() {
  azure containerapp job start --name "$@" --query name
  execution=$answer polls=0
  while sleep "$pause_seconds"; do
    ask containerapp job execution show --name "$1" --job-execution-name "$execution" --query properties.status
    case $answer in
      Succeeded) return 0 ;;
      Failed | Stopped | Degraded) break ;;
    esac
    polls=$((polls + 1))
    [ $((polls % polls_between_notices)) -ne 0 ] || echo "The job $1 has not ended yet. To read a silo's log:" \
      "az containerapp logs show -g $AZURE_RESOURCE_GROUP -n silo-N"
  done
  return 1
}

# Says where the last job's log is. 'az containerapp job logs show' needs the job's replica, which Azure removes soon after its end.
name_job_log() {
  echo "Within minutes, Log Analytics has the cause: query \"ContainerAppConsoleLogs | where ContainerGroupName startswith '$execution'\"."
}

# run_synod ARGUMENTS FIELDS: runs the job health with these arguments and further fields of its container, both in JSON.
run_synod() {
  # In a file, since az takes the dashes of --args for options of its own.
  cat >"$job_file" <<END || fail "$job_file cannot be written."
{ "containers": [{ "name": "health", "image": "$SERVICE_JOBS_IMAGE_NAME", "args": $1, $2 }] }
END
  run_job health --yaml "$job_file"
}

# json_list WORD...
json_list() {
  printf '[%s]' "$(printf '%s\n' "$@" | sed 's/["\\]/\\&/g; s/.*/"&"/' | paste -sd , -)"
}

# are ready|whole SECONDS NUMBERS: true if these silos pass in time. A job asks them, since the deployer is outside their network.
are() {
  servers='' whole=''
  for asked in $3; do servers="${servers:+$servers,}https://silo-$asked.$domain"; done
  [ -n "$servers" ] || return 0
  [ "$1" = ready ] || whole=--whole
  echo "Waiting up to $2 s for /health/$1 of $servers"
  run_synod "$(json_list health --server "$servers" --wait "$2" ${whole:+"$whole"})" '"resources": { "cpu": 0.25, "memory": "0.5Gi" }'
}

# deactivate_old N: deactivates the revisions that this run has not made, and leaves their names in $old.
deactivate_old() {
  ask containerapp revision list --name "silo-$1" --query '[?properties.active].name'
  # shellcheck disable=SC2086
  old=$(except "silo-$1--$suffix" $answer)
  for revision in $old; do
    azure containerapp revision deactivate --name "silo-$1" --revision "$revision"
  done
}

# has_ended N REVISION
has_ended() {
  ask containerapp replica list --name "silo-$1" --revision "$2" --query "[?properties.runningState != 'NotRunning'].name"
  [ -z "$answer" ]
}

stop() {
  echo "Stopping silo-$1"
  deactivate_old "$1"

  # The latest revision may still drain, after a run that was interrupted.
  ask containerapp show --name "silo-$1" --query properties.latestRevisionName
  # shellcheck disable=SC2086
  for ending in $answer $(except "$answer" $old); do
    wait_until "The replica of $ending does not end." has_ended "$1" "$ending"
  done
}

# with_template N COMMAND...: appends the template of a silo and its settings to a command. They are arguments, since a Windows az under
# WSL lacks this shell's variables.
with_template() {
  number=$1
  shift
  "$@" --template-file infra/silos.bicep --parameters \
    number="$number" \
    revisionSuffix="$suffix" \
    image="$SERVICE_JOBS_IMAGE_NAME" \
    siloProtocol="$protocol" \
    siloCpus="${SYNOD_SILO_CPUS:-1}" \
    failoverAfter="$failover" \
    indexBlobs="${SYNOD_INDEX_BLOBS-}" \
    grainStorage="${SYNOD_GRAIN_STORAGE-}" \
    origin="${SYNOD_ORIGIN-}" \
    serviceId="${SYNOD_SERVICE_ID:-synod}" \
    firstKey="${SYNOD_FIRST_KEY-}" \
    publicUrl="${SYNOD_PUBLIC_URL-}" \
    issuer="${SYNOD_ISSUER-}" \
    audience="${SYNOD_AUDIENCE-}" \
    permissionsClaim="${SYNOD_PERMISSIONS_CLAIM-}" \
    consoleClientId="${SYNOD_CONSOLE_CLIENT_ID-}" \
    consoleScope="${SYNOD_CONSOLE_SCOPE-}" \
    warnBackupAge="${SYNOD_WARN_BACKUP_AGE-}" \
    sleepAfter="${SYNOD_SLEEP_AFTER-}" \
    maxFormat="${SYNOD_MAX_FORMAT-}" \
    stateLimitMib="${SYNOD_STATE_LIMIT_MIB-}" \
    mustExist="$must_exist" \
    secretVersions="$secret_versions" \
    store="$SYNOD_STORE" \
    environmentName="$AZURE_ENV_NAME" \
    containerAppsEnvironmentName="$AZURE_CONTAINER_APPS_ENVIRONMENT_NAME" \
    identityName="$SYNOD_IDENTITY_NAME" \
    registryEndpoint="$AZURE_CONTAINER_REGISTRY_ENDPOINT" \
    vaultName="$AZURE_KEY_VAULT_NAME"
}

# Gives each unset variable the value that the silos were deployed with, since azd keeps settings only on the computer that set them.
keep_settings() {
  names='' query=''
  for setting in $optional_settings; do
    printenv "${setting%:*}" >/dev/null && continue
    names="$names ${setting%:*}" query="${query:+$query,}not_null(${setting#*:}.value,'absent')"
  done
  [ -n "$names" ] || return 0

  for n in $present; do
    values=$(ask deployment group show --name "silo-$n" --query "properties.parameters.[$query]" && printf %s "$answer") ||
      fail "The settings of silo-$n cannot be read, so no silo was changed. If its deployment is not found, give each of these a" \
        "value with 'azd env set', or '' for its default:$names"
    for name in $names; do
      IFS= read -r value || value=''
      # The template of an older version lacks some parameters.
      [ "$value" != absent ] || continue
      eval "kept=\${$name-\$value}"
      # shellcheck disable=SC2154
      [ "$kept" = "$value" ] || fail "$name is not set here, and the silos differ: silo-$n has '$value', and another '$kept'." \
        "No silo was changed. Choose with 'azd env set $name VALUE'."
      export "$name=$value"
    done <<END
$values
END
  done
}

# Leaves the current version of each secret in $secret_versions. All silos of this run get these, even if a secret changes meanwhile.
find_secret_versions() {
  try_azure deployment group create --name secrets --query properties.outputs.versions.value \
    --template-file infra/secrets.bicep --parameters \
    vaultName="$AZURE_KEY_VAULT_NAME" ||
    fail "The silos' secrets cannot be looked up, so no silo was changed. If az names one of infra/application.yaml above, run" \
      "'az keyvault secret set --vault-name $AZURE_KEY_VAULT_NAME --name NAME --file FILE'. If it names another, run" \
      "'azd hooks run postprovision'. Then run infra/roll.sh again, with the same options."

  # az may print a notice before them.
  secret_versions=$(printf '%s\n' "$answer" | grep -Ex '[a-z0-9-]+/[0-9A-Za-z]+' | paste -sd ' ' -)
}

# deploy create|validate N
deploy() {
  with_template "$2" azure deployment group "$1" --name "silo-$2"
}

# compare_settings N EXEMPT ARGUMENT...: fails unless the last deployment of a silo had each NAME=VALUE, except that of the name EXEMPT.
compare_settings() {
  compared=silo-$1 exempt=$2 query=''
  shift 2
  for setting in "$@"; do
    shift
    case $setting in
      revisionSuffix=* | "$exempt"=*) ;;
      *=*) query="${query:+$query,}${setting%%=*}.value" && set -- "$@" "$setting" ;;
    esac
  done

  ask deployment group show --name "$compared" --query "properties.parameters.[$query]"
  for setting in "$@"; do
    IFS= read -r deployed || deployed=''
    [ "$deployed" = "${setting#*=}" ] || fail "$compared runs with ${setting%%=*} '$deployed', but this azd environment has" \
      "'${setting#*=}'. Nothing was changed. Correct the environment, or deploy it first with 'azd deploy'."
  done <<END
$answer
END
}

# check_running EXEMPT: the running silos must have this environment's image and settings. Leaves the numbers of the others in $idle.
check_running() {
  idle=''
  for n in $present; do
    ask containerapp show --name "silo-$n" --query properties.latestReadyRevisionName
    ready=$answer
    [ -z "$ready" ] || ask containerapp revision list --name "silo-$n" --query '[?properties.active].name'
    if [ -z "$answer" ]; then
      idle="$idle $n"
      continue
    fi

    ask deployment group show --name "silo-$n" --query 'properties.parameters.[revisionSuffix.value]'
    [ "$ready" = "silo-$n--$answer" ] || fail "silo-$n does not run its last deployment. Run 'infra/roll.sh --rebuild $n' first."
    with_template "$n" compare_settings "$n" "$1"
  done
}

# Leaves the numbers of the running silos of another protocol in $unlike. The apps of version 1.10 and earlier have no such tag.
find_unlike() {
  unlike=''
  ask containerapp list --query "[?tags.siloProtocol != '$protocol'].name"
  for n in $(printf '%s\n' "$answer" | sed -En 's/^silo-([0-9]+)$/\1/p' | sort -n); do
    ask containerapp show --name "silo-$n" --query 'properties.template.containers[0].image'
    [ "$answer" != "$SERVICE_JOBS_IMAGE_NAME" ] ||
      fail "This script is of another version than the image that silo-$n has. No silo was changed. To build its own, run 'azd deploy'."
    ask containerapp revision list --name "silo-$n" --query '[?properties.active].name'
    [ -z "$answer" ] || unlike="$unlike $n"
  done
}

runs_alone() {
  deactivate_old "$1"
  ask containerapp show --name "silo-$1" --query properties.latestReadyRevisionName
  [ -z "$old" ] && [ "$answer" = "silo-$1--$suffix" ]
}

start() {
  echo "Starting silo-$1"
  deploy create "$1" &

  # A deployment may activate the old revision again, and two silos at one address declare each other dead. These calls may
  # fail: the app is being changed, or does not exist yet.
  while sleep "$pause_seconds" && kill -0 $! 2>/dev/null; do
    (most_tries=1 && deactivate_old "$1") 2>/dev/null || true
  done
  wait $! || fail_with_logs "$1" "silo-$1 was not deployed."
  echo "Waiting until silo-$1 opens its port"
  wait_until "silo-$1 does not start." runs_alone "$1"
}

# True if a silo has ever opened its port, which it does only once there is a store, or if one was deployed for an existing store. The
# group's deployment history outlasts the apps.
has_store() {
  for n in $present $surplus; do
    ask containerapp show --name "silo-$n" --query properties.latestReadyRevisionName
    [ -z "$answer" ] || return 0
  done
  ask deployment group list --query "[?properties.parameters.mustExist.value == 'true'].name"
  [ -n "$answer" ]
}

# A silo has no lasting disk, so it cannot tell a lost store from a first start. Only this short-lived revision may create a store.
create_store() {
  echo "Creating the store"
  for n in $present; do stop "$n"; done
  lasting=$suffix
  suffix=$lasting-new must_exist=false
  start 0
  require_whole 0 0
  suffix=$lasting must_exist=true
  stop 0
}

# require_whole STARTED [ASKED]: the asked silos, by default all, must be whole. A failure shows the logs of those that have just started.
require_whole() {
  are whole "$patience" "${2-$all}" ||
    fail_with_logs "$1" "The silos are not whole after $patience s, so no further one is stopped. 'synod status' says why."
}

# replace N ready|whole: the second argument is required of the other silos.
replace() {
  # shellcheck disable=SC2086
  $force || are "$2" "$patience" "$(except "$1" $all)" ||
    fail "silo-$1 was not stopped, since the others are not $2. 'synod status' says why; --force skips this check."
  stop "$1"
  start "$1"
  if $force; then
    are ready "$patience" "$1" || fail_with_logs "$1" "silo-$1 is not ready after $patience s."
  else
    require_whole "$1"
  fi
}

# roll NUMBERS: a silo that is down comes first, since the others cannot be spared before it is back.
roll() {
  up=$1 down=''
  if ! are ready 10 "$1"; then
    up=''
    for n in $1; do
      if are ready 10 "$n"; then up="$up $n"; else down="${down:+$down }$n"; fi
    done
  fi

  case $down in
    *' '*) $force || fail "The silos $down are not ready, or the job health cannot run the new image. --force replaces them anyway." ;;
  esac
  for n in $down; do replace "$n" ready; done
  for n in $up; do replace "$n" whole; done
}

save() {
  azd env set "$1" "$2" --environment "$AZURE_ENV_NAME" || fail "$1 was not saved. Run this command again."
}

# The job health and two values of the azd environment list the silos' addresses.
deploy_health_job() {
  export SYNOD_SILO_COUNT="$count" SYNOD_ONLY_HEALTH=true

  # A Windows az under WSL gets only the variables that WSLENV names.
  passed=$(env | sed -En "$setting_names" | paste -sd : -)
  export WSLENV="${WSLENV:+${WSLENV}:}$passed"

  # Azure changes the case of the outputs' names, so their values are told apart by their form. az may print a notice before them.
  azure deployment group create --name jobs --parameters infra/jobs.bicepparam --query 'properties.outputs.*.value[]'
  save SYNOD_SILO_URLS "$(json_list "$(printf '%s\n' "$answer" | grep '^https:')")"
  save SYNOD_SILO_GATEWAYS "$(json_list "$(printf '%s\n' "$answer" | grep -E '@[0-9.]+:[0-9]+$')")"
}

scale() {
  check_running ''
  [ "$idle" != "$present" ] || fail "None of the first $count silos runs. Start them with infra/roll.sh."

  # The saved number covers all silos even if this run fails, so that the next deployment leaves none on an old image.
  [ -n "$surplus" ] || save SYNOD_SILO_COUNT "$count"
  for n in $idle; do stop "$n"; done
  for n in $idle $missing; do start "$n"; done
  require_whole "$idle $missing"
  for n in $surplus; do
    stop "$n"
    echo "Deleting silo-$n"
    azure containerapp delete --name "silo-$n" --yes
    require_whole ''
  done
  [ -z "$surplus" ] || save SYNOD_SILO_COUNT "$count"
  deploy_health_job
  echo "The number of silos is $count."
}

# run_upgrade FIELDS [OPTION...]: true if 'synod store upgrade' succeeds.
run_upgrade() {
  fields=$1
  shift
  for account in $SYNOD_STORE; do set -- "$@" --store "$account"; done
  run_synod "$(json_list store upgrade "$@" --service-id "${SYNOD_SERVICE_ID:-synod}")" \
    "$fields"'"resources": { "cpu": 1, "memory": "2Gi" }, "env": [{ "name": "AZURE_CLIENT_ID", "value": "'"$client_id"'" }]'
}

# A job reports only success or failure, so a shell in it reads the command's output.
is_upgraded() {
  run_upgrade "\"command\": $(json_list sh -c 'synod "$@" | grep already-upgraded' sh), " --check --json
}

upgrade_store() {
  case $SYNOD_STORE in
    *' '*) ;;
    *) fail "--upgrade-store is for a store on several accounts, and this one has only $SYNOD_STORE." ;;
  esac
  [ -z "$surplus" ] || fail "Silos beyond SYNOD_SILO_COUNT would keep running. Run 'infra/roll.sh --scale N' first."
  check_running maxFormat
  ask identity show --name "$SYNOD_IDENTITY_NAME" --query clientId
  client_id=$answer

  echo "Checking the store"
  run_upgrade '' --check || fail "The store cannot be upgraded now, so no silo was stopped. $(name_job_log)"
  stopped=$present state='ALL SILOS ARE STOPPED'
  if is_upgraded; then
    # The command still runs, since an earlier run may have missed its last writes.
    echo "The store has no home already, so the running silos stay."
    stopped=$idle state='no silo was started'
  fi
  for n in $stopped; do stop "$n"; done
  echo "Upgrading the store"
  upgrades=1
  until run_upgrade ''; do
    [ "$upgrades" -lt "$most_upgrades" ] || fail "The upgrade has not finished, and $state. $(name_job_log)" \
      "Run this command again. If the upgrade has not begun, 'infra/roll.sh --together' starts the silos without it."
    upgrades=$((upgrades + 1))
    sleep "$upgrade_pause_seconds"
  done
  for n in $stopped $missing; do start "$n"; done
  require_whole "$stopped $missing"
  echo "The store is upgraded."
}

must_exist=true force=false together=false upgrade=false rebuild='' scale_to=''
case $#:${1-} in
  1:--together) together=true && shift ;;
  1:--upgrade-store) upgrade=true && shift ;;
  2:--scale) require_number --scale "$2" 1 100 && scale_to=$2 && shift 2 ;;
esac
while [ $# -gt 0 ]; do
  case $1 in
    --force) force=true ;;
    --rebuild) require_number --rebuild "${2-}" 0 99 && rebuild=$2 && shift ;;
    *) usage ;;
  esac
  shift
done

# azd gives its hooks the environment's values. A run by hand fetches them.
if [ -z "${SERVICE_JOBS_IMAGE_NAME-}" ]; then
  for name in $(azd env get-values | sed -En "$setting_names"); do
    value=$(azd env get-value "$name")
    export "$name=$value"
  done
  [ -n "${SERVICE_JOBS_IMAGE_NAME-}" ] || fail "This azd environment has no image yet. Run 'azd deploy'."
fi

sh infra/check-owner.sh "$AZURE_RESOURCE_GROUP"

# The last deployment of the jobs has the number of silos. The apps do not tell it, since one may be missing.
count=${scale_to:-${SYNOD_SILO_COUNT-unset}}
if [ "$count" = unset ]; then
  of_jobs="[?properties.parameters.siloCount && properties.provisioningState == 'Succeeded']"
  ask deployment group list --query "sort_by($of_jobs, &properties.timestamp)[-1].properties.parameters.siloCount.value"
  count=$answer
fi
count=${count:-3} patience=${SYNOD_ROLL_WAIT:-7200}
require_number SYNOD_SILO_COUNT "$count" 1 100
require_number SYNOD_ROLL_WAIT "$patience" 1 86400
all=$(seq 0 $((count - 1)))
suffix=r$(date -u +%Y%m%d%H%M%S)-$$

# A relative path, which a Windows az finds too.
mkdir -p .azure
job_file=.azure/health-$suffix.json
trap 'rm -f "$job_file"' EXIT

ask containerapp env show --name "$AZURE_CONTAINER_APPS_ENVIRONMENT_NAME" --query properties.defaultDomain
domain=$answer
ask containerapp list --query '[].name'
apps=$answer

exists() {
  printf '%s\n' "$apps" | grep -qx "silo-$1"
}

present='' missing=''
for n in $all; do
  if exists "$n"; then present="$present $n"; else missing="$missing $n"; fi
done
surplus=''
for n in $(printf '%s\n' "$apps" | sed -En 's/^silo-([1-9][0-9]?)$/\1/p' | sort -rn); do
  [ "$n" -lt "$count" ] || surplus="$surplus $n"
done
[ -z "$surplus" ] || [ -n "$scale_to" ] ||
  echo "These silos are beyond SYNOD_SILO_COUNT, and stay as they are:$surplus. 'infra/roll.sh --scale $count' removes them."

find_unlike
[ -z "$unlike" ] || $together || fail "These silos run a version that cannot work beside this one, such as 2.0:$unlike." \
  "The upgrade needs a full stop, so no silo was changed. When you are ready for some minutes of outage, run 'infra/roll.sh --together'."

keep_settings
[ "${SYNOD_MAX_FORMAT:-12}" -ge 12 ] 2>/dev/null ||
  fail "SYNOD_MAX_FORMAT is at least 12, which '${SYNOD_MAX_FORMAT-}' is not, so no silo was changed." \
    "To keep a rollback to version 2.0 possible, run 'azd env set SYNOD_MAX_FORMAT 12'. For no limit, set it to ''."
failover=${SYNOD_FAILOVER_AFTER:-0.5}
printf '%s\n' "$failover" | grep -Eqx '0\.[1-9][0-9]*|[1-4](\.[0-9]+)?|5(\.0+)?' ||
  fail "SYNOD_FAILOVER_AFTER is a number of seconds from 0.1 to 5, which '$failover' is not."
[ -z "${SYNOD_ISSUER-}" ] || [ -n "${SYNOD_PERMISSIONS_CLAIM-}" ] ||
  fail "SYNOD_ISSUER needs SYNOD_PERMISSIONS_CLAIM, so no silo was changed. Name a claim that only the provider's administrators fill:" \
    "azd env set SYNOD_PERMISSIONS_CLAIM roles"

if [ -z "${SYNOD_INDEX_BLOBS-}" ]; then
  [ -z "${SYNOD_INDEX_STORAGE-}" ] || fail "The index can no longer be on a file share, so no silo was changed." \
    "To move it to blobs, run 'azd env set SYNOD_INDEX_GIB 0' and 'azd up'."
  echo "The index is on the silos' own disks, which hold about 8 million payments. To move it to blobs, run 'azd up'."
fi

# A missing secret or a wrong setting must show before a silo is stopped.
find_secret_versions
deploy validate 0

if [ -n "$scale_to" ]; then
  scale
elif $upgrade; then
  upgrade_store
elif [ -n "$rebuild" ]; then
  exists "$rebuild" || fail "There is no silo-$rebuild."
  [ "$rebuild" -lt "$count" ] || fail "silo-$rebuild is beyond SYNOD_SILO_COUNT. 'infra/roll.sh --scale $count' removes it."
  roll "$rebuild"
elif [ "${SYNOD_PROTECT-}" != true ] && ! has_store; then
  create_store
  for n in $all; do start "$n"; done
  require_whole "$all"
elif $together || [ -z "$present" ]; then
  for n in $present; do stop "$n"; done
  for n in $unlike; do [ "$n" -lt "$count" ] || stop "$n"; done
  for n in $all; do start "$n"; done
  require_whole "$all"
else
  for n in $missing; do start "$n"; done
  roll "$present"
fi
