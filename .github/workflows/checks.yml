# This runs the linters and the quick tests. `.ci/run` adds the drill and the slow tests.
name: Checks

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  checks:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-python@v6
        with:
          python-version-file: .python-version
      # The runner has a browser already.
      - run: sudo apt-get update && sudo apt-get install --yes age gettext hunspell-lt
      - run: make lint
      - run: make test
