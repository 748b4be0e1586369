# For repositories that hold only specs: see docs/start/ci.md. Installs the revision that `uses:` names.
name: Set up Sightline
description: Install the command `sightline`, for SLOs, monitors and dashboards as code
inputs:
  extras:
    description: Extras of the distribution, separated by commas; `datadog` for plan and push
    default: ""
runs:
  using: composite
  steps:
    # The job's own steps keep their Python.
    - uses: actions/setup-python@e797f83bcb11b83ae66e0230d6156d7c80228e7c # v6.0.0
      id: python
      with:
        python-version: "3.14"
        update-environment: false
    - shell: bash
      # Putting the command on the PATH is this action's purpose. The folder is a fixed one that no input can change.
      run: | # zizmor: ignore[github-env]
        root=$(cd "$GITHUB_ACTION_PATH/../../.." && pwd)
        case $REF in v[0-9]*) export SETUPTOOLS_SCM_PRETEND_VERSION="${REF#v}" ;; esac
        "$PYTHON" -m venv "$RUNNER_TEMP/sightline"
        "$RUNNER_TEMP/sightline/bin/pip" install --quiet --disable-pip-version-check "sightline-toolkit[$EXTRAS] @ file://$root"
        echo "$RUNNER_TEMP/sightline/bin" >> "$GITHUB_PATH"
      env:
        EXTRAS: ${{ inputs.extras }}
        PYTHON: ${{ steps.python.outputs.python-path }}
        REF: ${{ github.action_ref }}
