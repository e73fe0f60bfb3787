#!/bin/sh
# The image's build runs this. NuGet asks all sources for each package, so anyone who published a package with one of Synod's names
# could get code into the silos. This maps Synod's packages to the source "synod" alone, and all other packages to any source.
set -eu

sources=$(DOTNET_CLI_UI_LANGUAGE=en dotnet nuget list source)
names=$(printf '%s\n' "$sources" | sed -n 's/^ *[0-9]*\. *\(.*\) \[Enabled\]$/\1/p')
if ! printf '%s\n' "$names" | grep -qx synod; then
  exit 0
fi

config=$(find . -maxdepth 1 -iname nuget.config | head -n 1)
if [ -z "$config" ]; then
  config=nuget.config
  printf '<configuration>\n</configuration>\n' >"$config"
fi

# A mapping of your own stays as it is.
if grep -q '<packageSourceMapping' "$config"; then
  exit 0
fi

others=$(printf '%s\n' "$names" | sed '/^synod$/d; s/&/\&amp;/g; s|.*|<packageSource key="&"><package pattern="*" /></packageSource>|')
start=$(sed 's|</configuration>||' "$config")
cat >"$config" <<END
$start
<packageSourceMapping>
<packageSource key="synod"><package pattern="Synod" /><package pattern="Synod.*" /><package pattern="*" /></packageSource>
$others
</packageSourceMapping>
</configuration>
END
