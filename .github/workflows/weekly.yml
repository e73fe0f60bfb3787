# The hunts that take too long for every change: all seeded bugs, an hour of new seeds, and new cases for the properties.
name: weekly

on:
  schedule:
    - cron: '17 3 * * 0'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  list:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    outputs:
      simulations: ${{ steps.list.outputs.simulations }}
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 10.0.x
      - run: dotnet build tests/Synod.Simulation
      - id: list
        run: |
          simulations=$(dotnet run --no-build --project tests/Synod.Simulation -- --list)
          echo "simulations=$simulations" >> "$GITHUB_OUTPUT"

  simulate:
    needs: list
    strategy:
      fail-fast: false
      matrix:
        simulation: ${{ fromJSON(needs.list.outputs.simulations) }}
    runs-on: ubuntu-latest
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 10.0.x
      - run: dotnet run -c Release --project tests/Synod.Simulation -- --minutes 60 --quiet ${{ matrix.simulation }}

  seeded-bugs:
    runs-on: ubuntu-latest
    timeout-minutes: 300
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 10.0.x
      - run: dotnet run -c Release --project tests/Synod.Simulation -- --bug all

  properties:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    env:
      PROPERTY_SEED: ${{ github.run_id }}
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 10.0.x
      - run: dotnet test tests/Synod.Core.Tests
