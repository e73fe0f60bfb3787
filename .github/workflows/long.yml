# The long tier of tests, every night. A release needs this too.
name: long

on:
  schedule:
    - cron: '43 1 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  # In the container of the workflow "test", for the same reasons.
  long:
    # Minutes are free only in a public repository.
    if: github.event_name != 'schedule' || github.event.repository.visibility == 'public'
    strategy:
      fail-fast: false
      matrix:
        parts: [drills simulation packages, processes storage service, postgres orleans clients console, rebuild culture wine]
    runs-on: ubuntu-latest
    container:
      image: node:24-bookworm
      options: --privileged
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v5
        with:
          # For the previous release.
          fetch-depth: 0
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 10.0.x
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: bash .ci/run --long ${{ matrix.parts }}
      - uses: actions/upload-artifact@v6
        if: always()
        with:
          name: logs-${{ strategy.job-index }}
          path: |
            artifacts/*.log
            artifacts/long
            artifacts/faults
            artifacts/results
