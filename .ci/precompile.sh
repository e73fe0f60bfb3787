#!/usr/bin/env bash
# Compiles the busiest assemblies in the given folders to machine code, as the image has them. Tests start hundreds of processes, and each
# would otherwise compile the same methods. The next build puts the plain assemblies back.
set -euo pipefail
shopt -s nullglob extglob
cd "$(dirname "${BASH_SOURCE[0]}")/.."

read -r _ version runtimes < <(dotnet --list-runtimes | grep '^Microsoft.NETCore.App 10\.' | tail -n 1 | tr -d '[]')
cache=artifacts/precompiled/$version package=microsoft.netcore.app.crossgen2.linux-x64
crossgen=$cache/$package/$version/tools/crossgen2
[ -x "$crossgen" ] || dotnet package download "$package@$version" --output "$cache" || true
if ! "$crossgen" --version; then
  echo "$package $version is missing or does not run here. The same tests run without it, but take longer."
  exit
fi

ours=$(basename -a src/Synod.*/ src/*/Synod.*/ Synod.Runtime | paste -sd '|')
others='Orleans.@(Core*|Runtime|Serialization)|Npgsql|Azure.@(Core|Data.Tables)|System.CommandLine|Microsoft.Data.Sqlite'

key_of() { cksum <"$1" | tr ' ' -; }

for folder in "$@"; do
  for file in "$folder"/@(synod|$ours|$others).dll; do
    entry=$cache/$(key_of "$file")
    [ ! -f "$entry.is-compiled" ] || continue
    if [ ! -f "$entry.dll" ]; then
      "$crossgen" "$file" -O -o "$cache/new.dll" \
        -r "$runtimes/$version/*.dll" -r "${runtimes/NETCore/AspNetCore}/$version/*.dll" -r "$folder/*.dll"
      touch "$cache/$(key_of "$cache/new.dll").is-compiled"
      mv "$cache/new.dll" "$entry.dll"
    fi
    touch --reference "$file" "$entry.dll"
    cp --preserve=timestamps --remove-destination "$entry.dll" "$file"
  done
done
