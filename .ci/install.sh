#!/usr/bin/env bash
# Installs the programs that the tests need: Debian's on the machine, and those of conda-forge and NuGet under artifacts/.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

# conda NAME PACKAGE...: an environment in artifacts/NAME, which is made anew when its list changes.
conda() {
  local prefix=$PWD/artifacts/$1
  if ! echo "$*" | cmp -s - "$prefix/packages"; then
    micromamba create --yes --quiet --prefix "$prefix" --channel conda-forge "${@:2}"
    echo "$*" >"$prefix/packages"
  fi
}

# The tests would fetch Azurite at its first use, and wait for minutes.
npx --yes --package "$(grep -o 'azurite@[0-9.]*' tests/Synod.TestKit/Azurite/AzuritePackage.cs)" --call true &
azurite=$!

debian=(iproute2 procps postgresql golang-go golang-golang-x-mod-dev fonts-dejavu-core libfaketime)
[ -n "${CHROMIUM:-}" ] || debian+=(chromium)
if [ "$(dpkg-query --show --showformat '${db:Status-Status}\n' "${debian[@]}" 2>&1 | sort -u)" != installed ]; then
  apt-get update -qq
  DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "${debian[@]}"
fi

conda rabbitmq rabbitmq-server=4.2.5
conda tools kubernetes-helm=4.2.0 kubernetes-client=1.34.3 kubernetes-server=1.34.3 etcd=3.4.16 shellcheck=0.11.0 actionlint=1.7.12 \
  seaweedfs=4.18

# conda-forge's Bicep is too old for the templates.
bicep=0.49.2
dotnet package download "Azure.Bicep.CommandLine.linux-x64@$bicep" --output artifacts/tools/nuget
install "artifacts/tools/nuget/azure.bicep.commandline.linux-x64/$bicep/tools/bicep" artifacts/tools/bin/bicep

npm ci --prefix clients --no-audit --no-fund
wait "$azurite"
