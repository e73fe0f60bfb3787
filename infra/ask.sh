# shellcheck shell=sh
# Functions for azd's hooks, which source this file.

fail() {
  echo "${0##*/}: $*" >&2
  exit 1
}

# Runs a call of az that only reads, and leaves its output in $answer. A Windows az under WSL prints carriage returns.
ask() {
  answer=$(az "$@" --subscription "$AZURE_SUBSCRIPTION_ID" --output tsv) ||
    fail "'az $1 $2' failed, so nothing was changed. Run 'az login', and try again."
  answer=$(printf %s "$answer" | tr -d '\r')
}
