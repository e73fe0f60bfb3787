name: release

on:
  push:
    tags: ['v*']

permissions:
  contents: read

# Everything stays with the workflow's run. Nothing is published until the owner has chosen a licence (CONTRIBUTING.md).
jobs:
  programs:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 10.0.x
      - name: The tag is the version
        run: test "$GITHUB_REF_NAME" = "v$(dotnet msbuild src/Synod.Cli -getProperty:Version)"
      - run: sh infra/programs.sh
      - run: dotnet pack -o artifacts/packages
      - run: npm ci && npm pack ./typescript ./verify --pack-destination ../artifacts/packages
        working-directory: clients
      - run: python3 -m pip wheel --no-deps --wheel-dir artifacts/packages ./clients/python
      - run: helm package infra/helm --destination artifacts/packages
      - uses: actions/upload-artifact@v6
        with:
          name: programs
          path: artifacts/programs
      - uses: actions/upload-artifact@v6
        with:
          name: packages
          path: artifacts/packages

  start:
    needs: programs
    strategy:
      fail-fast: false
      matrix:
        include:
          - { os: ubuntu-latest, file: synod-linux-x64 }
          - { os: ubuntu-24.04-arm, file: synod-linux-arm64 }
          - { os: macos-latest, file: synod-osx-arm64 }
          - { os: windows-latest, file: synod-win-x64.exe }
    runs-on: ${{ matrix.os }}
    timeout-minutes: 10
    steps:
      - uses: actions/download-artifact@v7
        with:
          name: programs
      - shell: bash
        run: |
          chmod +x ${{ matrix.file }}
          ./${{ matrix.file }} serve &
          ./${{ matrix.file }} ledger create shop
          ./${{ matrix.file }} audit ./data
          kill $!

  image:
    strategy:
      matrix:
        include:
          - { os: ubuntu-latest, processor: x64, composite: true }
          - { os: ubuntu-24.04-arm, processor: arm64, composite: false }
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
      - run: docker build --build-arg COMPOSITE=${{ matrix.composite }} --tag "synod:${GITHUB_REF_NAME#v}" .
      - run: docker compose build --build-arg COMPOSITE=${{ matrix.composite }}
      - run: docker compose up --wait && docker compose exec -T server synod status
      - run: docker save "synod:${GITHUB_REF_NAME#v}" | gzip >synod-image-${{ matrix.processor }}.tar.gz
      - uses: actions/upload-artifact@v6
        with:
          name: image-${{ matrix.processor }}
          path: synod-image-*.tar.gz
