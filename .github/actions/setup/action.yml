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
    - shell: bash
      # Putting the command on the PATH is this action's purpose. The folder is a fixed one that no input can change.
      run: | # zizmor: ignore[github-env]
        root=$(cd "$GITHUB_ACTION_PATH/../../.." && pwd)
        case $REF in v[0-9]*) export SETUPTOOLS_SCM_PRETEND_VERSION="${REF#v}" ;; esac
        python3 -m venv "$RUNNER_TEMP/sightline"
        "$RUNNER_TEMP/sightline/bin/pip" install --quiet --disable-pip-version-check "sightline-toolkit[$EXTRAS] @ file://$root"
        echo "$RUNNER_TEMP/sightline/bin" >> "$GITHUB_PATH"
      env:
        EXTRAS: ${{ inputs.extras }}
        REF: ${{ github.action_ref }}
