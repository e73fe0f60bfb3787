# shellcheck shell=bash disable=SC2034,SC2154 # It shares variables with .ci/run.
# The modes --long and --soak of .ci/run, which sources this file.
#
# Their work is a list of units, mostly test classes. Each is a line: PART NAME COMMAND...
# A unit that has ended leaves artifacts/MODE/NAME.result, with one line: passed|failed TIME SECONDS TESTS KEY.

# shellcheck source=.ci/inputs.sh
source .ci/inputs.sh

# RolloutTests upgrades from this commit, version 2.0.0, and returns to it.
previous_release=0a4bb501fe937fb53e29d049123148474b66795a

# Classes run in batches, since each test host spends many seconds on its start and on compiling. These are their sizes.
declare -A batch_sizes=([packages]=16 [processes]=6 [postgres]=6 [service]=12 [orleans]=16 [simulation]=16 [storage]=16)

# The parts that run after the drills, those with the longest batches first.
queued=(console processes postgres clients bugs counts)

# Those without deadlines, which can live on the processor time that the drills leave.
patient=(simulation orleans storage service)

read_options() {
  local usage='Usage: .ci/run [--long [--minutes MINUTES] | --soak MINUTES] [--no-build] [PART | CLASS]...'
  mode=${1#--} minutes='' wanted=()
  case $1 in
    --long) shift ;;
    --soak) set -- --minutes "${@:2}" ;;
    *) refuse "$usage" ;;
  esac
  while [ $# -gt 0 ]; do
    case $1 in
      --minutes) [[ ${2:-} =~ ^[1-9][0-9]*$ ]] || refuse "The minutes must be a whole number from 1. $usage"; minutes=$2; shift ;;
      --no-build) is_built=true ;;
      -*) refuse "$usage" ;;
      *) wanted+=("$1") ;;
    esac
    shift
  done
}

# classes PART PROJECT FILTER [STORE]: a unit for each class that has such tests.
classes() {
  SYNOD_TEST_STORE=${4:-} dotnet test "$(dll_of "$2")" --list-tests --filter "$3" |
    sed -nE 's/^    (Synod[A-Za-z0-9_.+]*)\.[A-Za-z0-9_]+([(<].*)?$/\1/p' | sort -u |
    awk -v part="$1" -v project="$2" -v filter="$3" -v store="${4:-}" -v packing="${packing:-}" -v timed="${timed:-}" '{
      name = project "-" substr($0, 7) (store ? "-" store : "")
      own = /\.DrillTests\+/ ? "drills" : $0 ~ "[.](" packing ")$" ? "packages" : part
      if (own == "service" && $0 ~ "[.](" timed ")$") own = "processes"
      if (/\.RebuildTests$/) own = "rebuild"
      print own, name, "run_classes", project, filter, store
    } END { exit !NR }' || refuse "The tests of $2 cannot be listed."
}

long_units() {
  local long='Tier=Long&Soak!=Only' project packing timed
  # These classes share the packages that their test host packs.
  packing=$(git grep -lF 'Collection(nameof(PackageFeed))' tests | xargs -r basename -s .cs | paste -sd '|')
  timed=$(git grep -lF '"Lane", "Deadlines"' 'tests/*.cs' | xargs -r basename -s .cs | paste -sd '|')
  for project in $(projects_with '"Tier", "Long"'); do
    case $project in
      EndToEnd) classes processes "$project" "$long" ;;
      # SYNOD_LONG_TESTS gives theories of all tiers a case on nodes.
      Orleans.Tests) classes orleans "$project" "($long)|DisplayName~Machines" ;;
      Storage.Tests) classes storage "$project" "$long" ;;
      Service.Tests | Cli.Tests) classes service "$project" "$long" ;;
      *) classes simulation "$project" "$long" ;;
    esac
  done
  for project in $(projects_with '"Store", "Any"'); do classes postgres "$project" 'Store=Any&Soak!=OnPostgres' postgres; done
  printf '%s\n' 'clients clients run_node clients only' 'console console run_node console only' 'culture culture culture' 'wine wine under_wine'
}

soak_units() {
  local repeats='Effort\.(Of|IsFull)|Seeds\.AssertFindNothingAsync' project name store simulations flags
  for project in $(projects_with "$repeats"); do
    for name in $(git grep -lE "$repeats" "tests/Synod.$project/*Tests*.cs" | sed -E 's|.*/||; s|\..*||' | sort -u); do
      echo "counts $project-$name run_class $project FullyQualifiedName~.$name"
    done
  done
  for project in $(projects_with '"Soak", "Only"'); do classes counts "$project" Soak=Only; done
  classes counts EndToEnd Soak=OnPostgres postgres
  echo 'counts clients run_node clients'
  echo 'bugs bugs run_program Simulation --bug all'
  echo 'seeds properties run_class Core.Tests Tier!=None'
  for store in nodes azurite postgres; do echo "drills drill-$store run_program Drill --on $store --minutes $(share_of 6)"; done
  simulations=$(dotnet "$(dll_of Simulation)" --list | tr -d '[]"' | tr , '\n') || refuse 'The simulations cannot be listed.'
  while read -r flags; do
    echo "seeds seeds${flags// /} run_program Simulation --quiet --minutes $(share_of $(($(wc -l <<<"$simulations") * 5 / 4))) $flags"
  done <<<"$simulations"
}

# share_of N: that fraction of the minutes. Callers leave some of the time for starts and final checks.
share_of() { LC_ALL=C awk "BEGIN { print $minutes / $1 }"; }

build_previous_release() {
  local folder=$PWD/artifacts/release-$previous_release
  export ROLL_FROM=$folder/src/Synod.Silo/bin/Release/net10.0/Synod.Silo.dll
  [ ! -f "$folder/built" ] || return 0
  mkdir -p "$folder" && git archive "$previous_release" | tar -x -C "$folder" &&
    part previous-release dotnet build "$folder/src/Synod.Silo" -c Release -p:CI=false -p:WithoutNet8=true && touch "$folder/built"
}

# run_class PROJECT FILTER [STORE]
run_class() {
  if [[ $2 == *.RolloutTests* && -z ${ROLL_FROM:-} ]] && ! build_previous_release; then
    fail_each 'The previous release cannot be built. A shallow clone lacks its commit' "$previous_release"
    return
  fi
  SYNOD_TEST_STORE=${3:-} tests "$unit" "$(dll_of "$1")" --settings .runsettings --filter "$2" \
    --blame-hang-timeout 30min --blame-hang-dump-type mini -- xUnit.ParallelizeTestCollections=false
}

class_of() { echo "Synod.$(cut -d - -f 2 <<<"$1")."; }

# run_classes PROJECT FILTER [STORE]: the classes of the current batch.
run_classes() {
  run_class "$1" "($(for name in "${names[@]}"; do echo "FullyQualifiedName~$(class_of "$name")"; done | paste -sd '|'))&($2)" "${3:-}"
}

# run_node PART [only]
run_node() { SYNOD_LONG_TESTS=${2:-1} "$1"; add_node "$1"; }

# run_program PROJECT ARGUMENT...
run_program() { if part "$unit" "${lane[@]}" dotnet "$(dll_of "$1")" "${@:2}"; then add 0 1 0; else add 1 0 1; fi; }

# The quick tier as a build on Windows runs it for a German user. The other builds have no cultures.
culture() {
  SYNOD_LONG_TESTS=0 tests culture Orleans.sln --no-build -e LC_ALL=de_DE.UTF-8 \
    -e DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=0 -e DOTNET_SYSTEM_GLOBALIZATION_PREDEFINED_CULTURES_ONLY=0
}

# total PART WORD reads the summary of xunit's own runner: "Total: 9, Errors: 0, Failed: 1, Skipped: 2".
total() { sed -nE "s/^.* $2: ([0-9]+), .*Time: .*/\1/p" "artifacts/$1.log" | awk '{ n += $1 } END { print n + 0 }'; }

under_wine() {
  local project failures
  part install-wine bash .ci/install.sh wine
  for project in Storage.Tests Cli.Tests; do
    SYNOD_LONG_TESTS=0 part "wine-$project" bash tests/Synod.Wine/run.sh "$project"
    failures=$(total "wine-$project" Failed)
    add "$(status_of "wine-$project")" $(($(total "wine-$project" Total) - $(total "wine-$project" Skipped) - failures)) "$failures"
  done
}

# record NAME FAILURES SECONDS TESTS
record() {
  local result=passed
  [ "$2" -eq 0 ] || result=failed
  echo "$result $(date +%s) $3 $4 $(awk -v name="$1" '$2 == name { print $3 }' <<<"$units")" >"artifacts/$mode/$1.result"
  printf '%s %5d s  %s\n' $result "$3" "$1"
}

# Records each class of the current batch. All fail if their own tests do not explain every failure, as after a crash.
record_classes() {
  local all name others failures seconds tests
  all=$(results "$unit")
  others=$((failed - $(grep -c ^Failed <<<"$all")))
  ! grep -q '^The active test run was aborted' "artifacts/$unit.log" || others=1
  for name in "${names[@]}"; do
    read -r failures seconds tests < <(grep -F " $(class_of "$name")" <<<"$all" |
      LC_ALL=C awk '{ n[$1]++; time += $2 } END { printf "%d %d %d\n", n["Failed"] + !NR, time, n["Passed"] }')
    record "$name" $((failures + others)) "$seconds" "$tests"
  done
}

# run_batch NAME[,NAME]... PART INPUTS COMMAND...: its log has the first name.
run_batch() {
  local unit=$mode/${1%%,*} names start=$SECONDS passed=0 failed=0 runs=() lane=("${with_deadlines[@]}")
  IFS=, read -r -a names <<<"$1"
  case $2 in
    # These restore packages, so they have the machine's network. Only one of them runs at a time.
    packages | rebuild | culture) lane=() ;;
    simulation | orleans | storage | service | seeds | bugs) lane=("${without_deadlines[@]}") ;;
  esac
  [[ $3 == . || $2 == @(culture|wine) ]] || local -x SYNOD_TEST_INPUTS="${3//,/ } ${common_inputs[*]}"
  "${@:4}" >/dev/null </dev/null
  fail_unexpected_skips
  if [ "$4" = run_classes ]; then record_classes; else record "$1" "$failed" $((SECONDS - start)) "$passed"; fi
}

# with_states: turns each unit into STATE TIME TESTS PART NAME INPUTS COMMAND...
# A pass is "done" until the unit's key changes, or with fresh seeds until the next run.
with_states() {
  local part name key command result time tests of
  while read -r part name key command; do
    result=left time=0 tests=0 of=''
    [ ! -s "artifacts/$mode/$name.result" ] || read -r result time _ tests of <"artifacts/$mode/$name.result"
    [[ $mode-$part != soak-@(seeds|drills) || $time -ge $began ]] || of=''
    [ "$result" != passed ] || if [ "$of" = "$key" ]; then result='done'; else result=left; fi
    echo "$result $time $tests $part $name $command"
  done
}

# batches_of PART...: their open units as lines of NAME[,NAME]... PART INPUTS COMMAND...
# Failed units come first. If the minutes are limited, those whose last run is the oldest come next.
# The units of a batch have the same inputs, so that none can read a file that only another declares.
batches_of() {
  local part
  for part in "$@"; do
    grep "^$part " <<<"$units" | with_states | awk -v size="${batch_sizes[$part]:-1}" '$1 != "done" { $3 = size; print }'
  done | sort -s -k 1,1 ${minutes:+-k 2,2n} | awk '{
    command = $4
    for (i = 6; i <= NF; i++) command = command " " $i
    if (seen[command]++ % $3) names[last[command]] = names[last[command]] "," $5
    else { last[command] = ++n; names[n] = $5; commands[n] = command }
  } END { for (i = 1; i <= n; i++) print names[i], commands[i] }'
}

# run_lane BATCHES...: those that no other lane has taken.
run_lane() {
  local words
  printf '%s\n' "$@" | grep . | while read -r -a words; do
    [[ -z $minutes || $(date +%s) -lt $((began + minutes * 60)) ]] || break
    if mkdir "artifacts/$mode/${words[0]%%,*}.taken" 2>/dev/null; then run_batch "${words[@]}"; fi
  done
}

# A drill's clients never rest, so a drill that waits for processors also costs more. It needs root, as its priority does.
run_drills() (
  renice -n -10 -p "$BASHPID" >/dev/null
  run_lane "$(batches_of drills)"
)

# select_units UNITS: those of the wanted parts and classes. The checks for Windows run only on request.
select_units() {
  local name
  [ ${#wanted[@]} -gt 0 ] || grep -Ev '^(rebuild|culture|wine) ' <<<"$1"
  for name in "${wanted[@]}"; do
    awk -v name="$name" '$1 == name || (name ~ /^[A-Z]/ && index($2, name)) { print; found = 1 } END { exit !found }' <<<"$1" ||
      refuse "'$name' is neither a class nor a part. The parts are: $(cut -d ' ' -f 1 <<<"$1" | sort -u | xargs)."
  done
}

run_units() {
  local group second list queue beside states given_seed=${PROPERTY_SEED:-}
  export SYNOD_LONG_TESTS=1
  [ "$mode" = long ] || export SYNOD_SOAK_TESTS=1 PROPERTY_SEED=${given_seed:-$RANDOM}
  mkdir -p "artifacts/$mode"

  # Discovery starts a test host for each project, so the list is kept until a test or a script changes.
  list=artifacts/$mode/units-$(checksum .ci 'tests/*.cs')
  [[ $mode == long && -f $list ]] || { "${mode}_units" >"$list.new" && mv "$list.new" "$list"; }
  units=$(select_units "$(<"$list")" | awk '!seen[$2]++' | with_keys "$mode" "$given_seed") || exit
  began=$(date +%s)
  echo "$(with_states <<<"$units" | grep -c ^done) of $(wc -l <<<"$units") units have already passed with the same inputs."
  [ "$mode" = long ] || echo "PROPERTY_SEED=$PROPERTY_SEED"
  queue=$(batches_of "${queued[@]}") beside=$(batches_of "${patient[@]}")
  rm -rf "artifacts/$mode"/*.taken

  # With job control each lane has a process group, and its programs do not inherit an ignored SIGINT.
  trap 'for group in $(jobs -pr); do kill -- "-$group"; done; echo "Interrupted. The same command resumes."; exit 130' INT TERM HUP
  set -m
  # Two lanes take the units without deadlines, at a low priority. Two more start after the drills, which would starve them.
  # The second lane joins those when it has no more work.
  run_lane "$beside" &
  {
    run_lane "$(batches_of seeds)" "$beside" &
    second=$!
    run_drills
    run_lane "$(batches_of packages)" "$queue" &
    run_lane "$queue" &
    wait "$second"
    run_lane "$queue"
    wait
  } &
  set +m
  wait
  trap - INT TERM HUP

  # These need all processors.
  run_lane "$(batches_of rebuild culture wine)"

  report_times
  states=$(with_states <<<"$units")
  passed=$(awk '$1 != "left" { n += $3 } END { print n + 0 }' <<<"$states")
  fail_each "Failed units, with logs in artifacts/$mode" "$(awk '$1 == "failed" { print "  " $5 }' <<<"$states")"
  [ -n "$minutes" ] || fail_each 'Not run' "$(awk '$1 == "left" { print "  " $5 }' <<<"$states")"
  printf '\n%d s in all. Units left for the next run: %d\n' "$SECONDS" "$(grep -c ^left <<<"$states")"
  awk '$1 == "left" { print $4 }' <<<"$states" | sort | uniq -c
}
