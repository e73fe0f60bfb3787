#!/usr/bin/env bash
# Installs the packages and the tools that check.sh needs, unless they are there.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
tools=$PWD/artifacts/client-tools

if ! cmp -s clients/environment.yml "$tools/environment.yml"; then
  micromamba create --yes --quiet --prefix "$tools" --file clients/environment.yml
  cp clients/environment.yml "$tools"
fi

if ! cmp -s clients/package-lock.json clients/node_modules/.installed-lock; then
  npm ci --prefix clients --no-audit --no-fund
  cp clients/package-lock.json clients/node_modules/.installed-lock
fi
