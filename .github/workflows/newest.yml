name: newest
# Users install the newest versions that pyproject.toml allows, not the locked ones. This run shows when a release
# breaks Sightline, above all by changing an internal name of ddtrace, Playwright, pytest or locust.
on:
  schedule:
    - cron: "17 3 * * 2"
  workflow_dispatch:
permissions: {}
jobs:
  run:
    runs-on: ubuntu-24.04
    timeout-minutes: 50
    permissions:
      contents: read
    env:
      PYTHON: python3
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - uses: actions/setup-python@e797f83bcb11b83ae66e0230d6156d7c80228e7c # v6.0.0
        with:
          # 3.15 is for the last step. The last one is the default.
          python-version: |
            3.15
            3.14
      - uses: ./.github/actions/tools
        with:
          cache: newest
      - name: Lock the newest versions, without the usual week of waiting
        run: |
          make lock EXCLUDE_NEWER="$(date -u +%Y-%m-%dT%H:%M:%SZ)"
          git diff requirements.lock | sed -n '/^[-+][a-z]/p'
      - run: .ci/run
