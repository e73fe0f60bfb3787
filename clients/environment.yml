# The tools of check.sh. Python is the oldest version that its client supports.
channels: [conda-forge]
dependencies:
  - python=3.11
  - pip
  - hatchling=1.32
  - httpx=0.28.1
  - cryptography=50
  - mypy=1.20
  - pytest=9.1
  - ruff=0.16
  - go-nocgo=1.26
  - golangci-lint=2.12
