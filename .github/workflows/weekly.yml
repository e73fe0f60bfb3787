# The hunts that take too long for every change: fresh seeds, full counts of repetitions, and all seeded bugs.
name: weekly

on:
  schedule:
    - cron: '17 3 * * 0'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  # In the container of the workflow "test", for the same reasons.
  soak:
    # Minutes are free only in a public repository.
    if: github.event_name != 'schedule' || github.event.repository.visibility == 'public'
    strategy:
      fail-fast: false
      matrix:
        parts: [seeds, drills, counts, bugs]
    runs-on: ubuntu-latest
    container:
      image: node:24-bookworm
      options: --privileged
    timeout-minutes: 350
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 10.0.x
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: bash .ci/run --soak 180 ${{ matrix.parts }}
      - uses: actions/upload-artifact@v6
        if: always()
        with:
          name: logs-${{ strategy.job-index }}
          path: |
            artifacts/*.log
            artifacts/soak
            artifacts/faults
            artifacts/results
