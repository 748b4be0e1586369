name: Prepare for `make tools`
description: Install Go, Node.js and micromamba, and restore the programs that earlier runs installed
inputs:
  cache:
    description: Name of the cache; jobs with different programs need different names
    required: true
runs:
  using: composite
  steps:
    - uses: actions/setup-go@44694675825211faa026b3c33043df3e48a5fa00 # v6.0.0
      with:
        go-version: "1.27"
        cache: false
    - uses: actions/setup-node@a0853c24544627f65ddf259abe73b1d18a591444 # v5.0.0
      with:
        node-version: "26"
    - shell: bash
      run: |
        "$CONDA/bin/conda" create --yes --quiet --prefix "$RUNNER_TEMP/mamba" --override-channels --channel conda-forge micromamba=2.9.0
        sudo ln -s "$RUNNER_TEMP/mamba/bin/micromamba" /usr/local/bin/
    # Ubuntu's Alertmanager reads its templates from this folder, which `make tools` fills.
    - shell: bash
      run: sudo install -d -o "$(id -un)" /usr/share/prometheus/alertmanager
    # Each program has its own key inside the folder, so an older cache still saves those that did not change.
    - uses: actions/cache@0057852bfaa89a56745cba8c7296529d2fc39830 # v4.3.0
      with:
        path: ~/.cache/sightline/tools
        key: tools-${{ inputs.cache }}-${{ hashFiles('tests/support/tools/**') }}
        restore-keys: tools-${{ inputs.cache }}-
