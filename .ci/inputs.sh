# shellcheck shell=bash
# The keys of the long tier's units. A unit that has passed runs again only when its key changes.
# A key covers the build output of the unit's project, the paths that tests/inputs.txt declares for it, and these files.
common_inputs=(.ci .runsettings global.json Directory.Build.props Directory.Build.targets Directory.Packages.props Orleans.sln)
common_inputs+=(Dockerfile azure.yaml .gitattributes)

# checksum PATH...: of the names and contents of these files and folders. Files that git ignores count only in a path under bin/.
checksum() {
  local path
  for path in "$@"; do
    if [[ $path == */bin/* || $path == */bin ]]; then find "$path" -type f -print0; else git ls-files -zco --exclude-standard "$path"; fi
  done | LC_ALL=C sort -z | xargs -0r cksum 2>&1 | sha256sum | cut -c -16
}

# inputs_of PROJECT CLASS: the paths of the first line that matches, with commas. Without such a line, all that is outside docs/.
inputs_of() {
  local project classes paths
  while read -r project classes paths; do
    if [[ $project == "$1" && $2 == @($classes) ]]; then
      tr -s ' ' , <<<"$paths"
      return
    fi
  done <tests/inputs.txt
  git ls-files -co --exclude-standard | cut -d / -f 1 | sort -u | grep -vx docs | paste -sd ,
}

# with_keys MODE SEED: reads units as PART NAME COMMAND..., and prints them as PART NAME KEY INPUTS COMMAND...
with_keys() {
  local part name command project class inputs paths common
  local -A sums=()
  common="$(checksum "${common_inputs[@]}") $(dotnet --list-runtimes) ${ROLL_FROM:-} $2"
  while read -r part name command; do
    IFS=- read -r project class _ <<<"$name"
    # The soak also runs tests of other tiers, which declare nothing.
    if [ "$1" = soak ]; then inputs=.; else inputs=$(inputs_of "$project" "${class##*[.+]}"); fi
    IFS=, read -r -a paths <<<"$inputs"
    [ ! -d "tests/Synod.$project" ] || paths+=("tests/Synod.$project/bin/Debug/net10.0")
    [ -n "${sums[$project,$inputs]:-}" ] || sums[$project,$inputs]=$(checksum "${paths[@]}")
    echo "$part $name $(sha256sum <<<"$common ${sums[$project,$inputs]}" | cut -c -16) $inputs $command"
  done
}
