name: test

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: test-${{ github.ref }}
  cancel-in-progress: true

jobs:
  # This job has not yet run on Windows or macOS.
  quick:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, windows-latest, macos-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 10.0.x
      - run: dotnet test Orleans.sln

  # In a container, since the runner also has .NET 10. This job has not yet run.
  newest-dotnet:
    runs-on: ubuntu-latest
    container: node:24-bookworm
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 11.0.x
      # setup-dotnet also installs the runtime with long-term support.
      - run: rm -rf "$DOTNET_ROOT"/shared/*/10.*
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: dotnet test Orleans.sln

  # In Debian, whose packages .ci/run installs, and as a root who may make namespaces, which some tests need.
  thorough:
    runs-on: ubuntu-latest
    container:
      image: node:24-bookworm
      options: --privileged
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 10.0.x
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: bash .ci/run
      - uses: actions/upload-artifact@v6
        if: always()
        with:
          name: logs
          path: |
            artifacts
            !artifacts/rabbitmq
            !artifacts/tools
            !artifacts/client-tools
            !artifacts/site

  # A report to read. No figure of it fails a build.
  coverage:
    runs-on: ubuntu-latest
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 10.0.x
      - run: dotnet test Orleans.sln --collect "Code Coverage;Format=cobertura" --results-directory artifacts/coverage
      - run: |
          dotnet tool install --tool-path artifacts/tools dotnet-reportgenerator-globaltool --version 5.6.0
          artifacts/tools/reportgenerator '-reports:artifacts/coverage/**/*.cobertura.xml' -targetdir:artifacts/report \
            '-filefilters:+*/src/*' '-reporttypes:Html;MarkdownSummaryGithub'
          cat artifacts/report/SummaryGithub.md >>"$GITHUB_STEP_SUMMARY"
      - uses: actions/upload-artifact@v6
        with:
          name: coverage
          path: artifacts/report
