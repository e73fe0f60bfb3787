#!/usr/bin/env bash
# Verifies what is new in a shard since the last run: follow.sh LOG-URL VERIFIER-KEY STATE-FILE
set -euo pipefail

# Debian's golang-golang-x-mod-dev puts the library into this folder, so nothing is downloaded.
GO111MODULE=off GOPATH=${GOPATH:-/usr/share/gocode} exec go run "$(dirname "${BASH_SOURCE[0]}")/monitor.go" "$@"
