#!/usr/bin/env bash
# Checks and tests the clients, against the Debug build of the solution. `npm run check` lints their JavaScript and TypeScript.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
export PATH=$PWD/artifacts/client-tools/bin:$PWD/clients/node_modules/.bin:$PATH CGO_ENABLED=0 GOTOOLCHAIN=local GOPROXY=off

bash clients/install.sh
npm run --prefix clients/typescript prepare
if [ "${SYNOD_LONG_TESTS:-}" = only ]; then
  grep -l longTest clients/conformance/*.test.js | xargs node --test --test-reporter=spec --test-concurrency=1
  exit
fi

node clients/generate/generate.js --check
eslint --config clients/eslint.config.js samples/credits samples/witnesses
python=(. ../../samples/outbox)
(cd clients/python && ruff check --config pyproject.toml "${python[@]}" && ruff format --config pyproject.toml --check "${python[@]}")
(cd clients/python && mypy && pytest -q)
(cd clients/go && golangci-lint run && go test ./...)
(cd tests/Synod.Cli.Tests/Witnesses && test -z "$(gofmt -l .)" && GO111MODULE=off GOPATH=/usr/share/gocode go vet client.go)
node --test --test-reporter=spec --test-concurrency=1 clients/typescript/tests/*.test.js clients/conformance/*.test.js
