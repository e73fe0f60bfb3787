#!/usr/bin/env bash
# Installs the programs that the tests need: Debian's on the machine, and those of conda-forge and NuGet under artifacts/.
# With the argument "wine", it installs only Wine and .NET for Windows.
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

# debian PACKAGE...
debian() {
  if [ "$(dpkg-query --show --showformat '${db:Status-Status}\n' "$@" 2>&1 | sort -u)" != installed ]; then
    apt-get update -qq
    DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "$@"
  fi
}

# The layout of an installed .NET, from the packages that self-contained programs are built with.
windows_runtime() {
  local version=10.0.12 root=artifacts/wine framework
  dotnet package download Microsoft.{NETCore,AspNetCore}.App.Runtime.win-x64@$version xunit.runner.console@2.9.3 --output $root/nuget
  for framework in Microsoft.{NETCore,AspNetCore}.App; do
    install -D -t "$root/dotnet/shared/$framework/$version" \
      "$root/nuget/${framework,,}.runtime.win-x64/$version"/runtimes/win-x64/{lib/net10.0,native}/*
  done
  install -D -t $root/dotnet/host/fxr/$version $root/dotnet/shared/Microsoft.NETCore.App/$version/hostfxr.dll
  x86_64-w64-mingw32-gcc -municode -DVERSION=\"$version\" -o $root/dotnet/dotnet.exe tests/Synod.Wine/dotnet.c
}

if [ "${1:-}" = wine ]; then
  debian wine64 gcc-mingw-w64-x86-64-win32
  windows_runtime
  # Without the overrides, Wine would offer to download Mono and Gecko.
  export WINEPREFIX=$PWD/artifacts/wine/prefix WINEDEBUG=-all WINEDLLOVERRIDES='mscoree=;mshtml='
  /usr/lib/wine/wine64 winecfg -v win10
  /usr/lib/wine/wineserver --wait
  exit
fi

# The tests cannot fetch Azurite, since their lanes have no network.
mkdir -p artifacts
package=$(grep -o 'azurite@[0-9.]*' tests/Synod.TestKit/Azurite/AzuritePackage.cs)
npx --yes --package "$package" --call 'command -v azurite-table' >artifacts/azurite-path &
azurite=$!

packages=(iproute2 procps postgresql pgbouncer golang-go golang-golang-x-mod-dev fonts-dejavu-core libfaketime zsh)
packages+=(patroni python3-etcd haproxy)
[ -n "${CHROMIUM:-}" ] || packages+=(chromium-headless-shell)
debian "${packages[@]}"

conda rabbitmq rabbitmq-server=4.2.5
conda tools kubernetes-helm=4.2.0 kubernetes-client=1.34.3 kubernetes-server=1.34.3 etcd=3.4.16 shellcheck=0.11.0 actionlint=1.7.12 \
  seaweedfs=4.18 powershell=7.6.6

# conda-forge's Bicep is too old for the templates.
bicep=0.49.2
[ -d "artifacts/tools/nuget/azure.bicep.commandline.linux-x64/$bicep" ] ||
  dotnet package download "Azure.Bicep.CommandLine.linux-x64@$bicep" --output artifacts/tools/nuget
install "artifacts/tools/nuget/azure.bicep.commandline.linux-x64/$bicep/tools/bicep" artifacts/tools/bin/bicep

bash clients/install.sh
dotnet tool restore
wait "$azurite"
