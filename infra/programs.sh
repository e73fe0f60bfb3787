#!/bin/sh
# programs.sh [SYSTEM...]: makes synod as one file for each system, in artifacts/programs, with its notices and SHA256SUMS.
set -eu
cd "$(dirname "$0")/.."
[ $# -gt 0 ] || set -- linux-x64 linux-arm64 osx-arm64 win-x64
for system in "$@"; do
  case $system in
    linux-x64 | linux-arm64 | osx-arm64 | win-x64) ;;
    *) echo "'$system' is none of linux-x64, linux-arm64, osx-arm64 and win-x64." >&2; exit 2 ;;
  esac
done

# Files of an earlier version must not get into the checksums.
rm -rf artifacts/programs
mkdir -p artifacts/programs
for system in "$@"; do
  case $system in win-*) suffix=.exe ;; *) suffix= ;; esac
  dotnet publish src/Synod.Cli -c Release --runtime "$system" -p:PublishProfile=SingleFile -p:RunAnalyzers=false -o "artifacts/publish/$system"
  mv "artifacts/publish/$system/synod$suffix" "artifacts/programs/synod-$system$suffix"
  mv "artifacts/publish/$system/THIRD-PARTY-NOTICES.txt" "artifacts/programs/THIRD-PARTY-NOTICES-$system.txt"
done

cd artifacts/programs
if command -v sha256sum >/dev/null; then sha256sum synod-*; else shasum -a 256 synod-*; fi >SHA256SUMS
cat SHA256SUMS
