name: journeys
# Run every journey and probe after a deploy to staging. A deployment that a workflow makes with its own token starts no
# other workflow, so such a workflow calls this one.
on:
  deployment_status:
  workflow_call:
    inputs:
      target: {description: URL of the site, type: string, required: false}
  workflow_dispatch:
    inputs:
      target: {description: URL of the site, type: string, required: false}
permissions: {}
jobs:
  staging:
    if: >-
      github.event_name != 'deployment_status'
      || (github.event.deployment_status.state == 'success' && github.event.deployment.environment == 'staging')
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: read
    # Set on the job, so that status events of other deployments do not cancel a pending run.
    concurrency:
      group: journeys-staging
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - uses: actions/setup-python@e797f83bcb11b83ae66e0230d6156d7c80228e7c # v6.0.0
        with:
          python-version: "3.14"
      - run: make --no-print-directory browser
      - run: |
          SIGHTLINE_CHROMIUM=$(cat .tools/chromium)
          export SIGHTLINE_CHROMIUM
          .venv/bin/sightline journeys run --all --target "$TARGET" --location ci --junit journeys.xml --evidence evidence
        env:
          TARGET: ${{ inputs.target || vars.STAGING_URL || github.event.deployment_status.environment_url }}
      - if: ${{ !cancelled() }}
        uses: actions/upload-artifact@ea165f8d65b6e75b540449e92b4886f43607fa02 # v4.6.2
        with:
          name: journeys-${{ github.run_attempt }}
          path: |
            journeys.xml
            evidence
          retention-days: 7
