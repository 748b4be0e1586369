name: test-all
on:
  schedule:
    - cron: "17 2 * * 1,4" # twice a week, because GitHub drops a cache that is unused for seven days
    - cron: "17 2 * * 0,2,3,5,6" # on the other days, only the costly tests
  workflow_dispatch:
permissions: {}
jobs:
  costly:
    if: github.event.schedule == '17 2 * * 0,2,3,5,6'
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
          fetch-depth: 0 # some tests run the code of earlier releases
      - uses: actions/setup-python@e797f83bcb11b83ae66e0230d6156d7c80228e7c # v6.0.0
        with:
          python-version: "3.14"
      - uses: ./.github/actions/tools
        with:
          cache: ci
      - run: make test-all COSTLY=1 SIGHTLINE_TEST_STRICT=1
  tools:
    if: github.event.schedule != '17 2 * * 0,2,3,5,6'
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
          fetch-depth: 0 # some tests run the code of earlier releases
      - uses: actions/setup-python@e797f83bcb11b83ae66e0230d6156d7c80228e7c # v6.0.0
        with:
          python-version: "3.14"
      - uses: ./.github/actions/tools
        with:
          cache: all
      - run: make install tools SIGHTLINE_TEST_STRICT=1
  test:
    needs: tools
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    permissions:
      contents: read
    strategy:
      fail-fast: false
      matrix:
        area:
          - architecture aws console core dashboards datadog kube local released support
          - cart catalog fulfilment orders payments service storefront telemetry containers
          - compliance investigation secops
          - demo drills
          - e2e installed
          - eks
          - audit project slo
          - signing
          - synthetics testing
          - vault
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
          fetch-depth: 0 # some tests run the code of earlier releases
      - uses: actions/setup-python@e797f83bcb11b83ae66e0230d6156d7c80228e7c # v6.0.0
        with:
          python-version: "3.14"
      - uses: ./.github/actions/tools
        with:
          cache: all
      - run: sudo apt-get update && sudo apt-get install --yes debootstrap debian-archive-keyring docker-registry
      # The tests of images start an engine of their own, which needs root.
      - run: sudo --preserve-env env "PATH=$PATH" make test-all "AREA=$AREA" SIGHTLINE_TEST_STRICT=1
        env:
          AREA: ${{ matrix.area }}
