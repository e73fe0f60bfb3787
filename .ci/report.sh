# shellcheck shell=bash
# The tables of times that .ci/run prints. Lanes share the processors, so these are elapsed seconds, and their sum exceeds the run's.

# largest COUNT: sums lines of SECONDS NAME by their names, and prints the largest sums with their numbers of lines.
largest() {
  LC_ALL=C awk '{ name = substr($0, length($1) + 2); seconds[name] += $1; lines[name]++ }
    END { for (name in seconds) printf "%8.1f s %6d  %s\n", seconds[name], lines[name], name }' | LC_ALL=C sort -rn | head -n "$1"
}

# Each TRX file is the run of one test host. This prints its seconds and its assembly.
host_times() {
  local file start finish
  find artifacts/results -name '*.trx' | while read -r file; do
    read -r start finish < <(sed -nE 's/.*<Times .* start="([^"]*)" finish="([^"]*)".*/\1 \2/p' "$file")
    echo "$(($(date -d "$finish" +%s) - $(date -d "$start" +%s))) $(grep -m 1 -oE 'net[0-9.]+/[^"]*\.dll' "$file" | head -n 1)"
  done
}

report_times() {
  printf '\nTime by project, with the number of test hosts:\n'
  host_times | largest 20
  printf '\nThe slowest classes, with their numbers of tests:\n'
  results . | sed -E 's/^[^ ]+ ([^ ]+) [^ ]+ (.*)\.[^.]*$/\1 \2/' | largest 25
  printf '\nThe slowest tests, with their numbers of cases:\n'
  results . | cut -d ' ' -f 2,4 | largest 10
  printf '\nThe slowest fixtures and waits, with their numbers:\n'
  find "$SYNOD_FIXTURE_TIMES" -type f -exec cat {} + | LC_ALL=C awk '{ $1 /= 1000; print }' | largest 15 | cut -c -160
}
