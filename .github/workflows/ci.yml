name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: '17 3 * * *'
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  # Pushes and pull requests get the default parts. The daily and the manual run get every part.
  list:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      parts: ${{ steps.list.outputs.parts }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - id: list
        shell: bash
        env:
          LIST: ${{ (github.event_name == 'schedule' || github.event_name == 'workflow_dispatch') && '--list' || '--list-default' }}
        run: |
          parts=$(.ci/run "$LIST" | jq --raw-input --null-input --compact-output '[inputs]')
          echo "parts=$parts" >> "$GITHUB_OUTPUT"

  checks:
    needs: list
    runs-on: ubuntu-24.04
    # A part may take 20 minutes on an idle machine. A shared runner can be slower, and has to install the tools.
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.list.outputs.parts) }}
    steps:
      - uses: actions/checkout@v7
        with:
          # The compatibility tests build the latest release from the history.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      # For TLC. Maven is part of the runner image.
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      # For Porcupine.
      - uses: actions/setup-go@v7
        with:
          go-version-file: test/checkers/porcupine/go.mod
          cache-dependency-path: test/checkers/porcupine/go.sum
      # Some system tests need root, and git lets root work only in a repository that it trusts.
      - run: sudo git config --system --add safe.directory '*'
      # Root in a user namespace has no special rights, and must reach the checkout below the runner's home.
      - run: chmod o+x "$HOME"
      - run: sudo env "PATH=$PATH" .ci/run ${{ matrix.part }}
      - name: Keep the histories that Porcupine rejected
        if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: porcupine-findings-${{ matrix.part }}
          path: porcupine-findings
          if-no-files-found: ignore

  # These runners lack the optional tools, so the tests that need one are skipped.
  other-systems:
    runs-on: ${{ matrix.os }}
    timeout-minutes: 20
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: npm start
      - run: npm test
