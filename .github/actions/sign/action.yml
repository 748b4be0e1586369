# See docs/signing/README.md. The job needs `id-token: write`, a checkout with the policy, and a login to the registry.
name: Sign with Sightline
description: Sign images and files as a signing policy requires, and attest their provenance and SBOM
inputs:
  images:
    description: The pushed images, one a line, best as REPOSITORY@DIGEST
    default: ""
  files:
    description: Files or patterns such as dist/*.whl, one a line; their bundles are written beside them
    default: ""
  policy:
    description: The policy file
    default: signing.yaml
  signer:
    description: A signer of the policy; by default, the one that fits this job
    default: ""
  provenance:
    description: Whether to attest SLSA provenance
    default: "false"
  builder-id:
    description: For the provenance of a reusable workflow, its URL with @REF
    default: ""
  sbom:
    description: Whether to attest an SBOM of each image and each wheel
    default: "false"
  platform:
    description: For the SBOM of an image, the one platform to describe, such as linux/arm64; by default, each
    default: ""
  lock:
    description: For the SBOM of a wheel, the lock file with its dependencies
    default: ""
  legacy:
    description: Whether images also get the .sig tag, for cosign 2.5, podman and skopeo
    default: "false"
runs:
  using: composite
  steps:
    # The job's own steps keep their Python.
    - uses: actions/setup-python@e797f83bcb11b83ae66e0230d6156d7c80228e7c # v6.0.0
      id: python
      with:
        python-version: "3.14"
        update-environment: false
    - name: Install Sightline, and syft if it is needed
      shell: bash
      run: '"$GITHUB_ACTION_PATH/install"'
      env:
        IMAGES: ${{ inputs.images }}
        PYTHON: ${{ steps.python.outputs.python-path }}
        REF: ${{ github.action_ref }}
        SBOM: ${{ inputs.sbom }}
    - uses: sigstore/cosign-installer@6f9f17788090df1f26f669e9d70d6ae9567deba6 # v4.1.2
      with:
        cosign-release: v3.1.1
    - name: Sign
      shell: bash
      run: '"$GITHUB_ACTION_PATH/sign"'
      env:
        BUILDER_ID: ${{ inputs.builder-id }}
        FILES: ${{ inputs.files }}
        IMAGES: ${{ inputs.images }}
        LEGACY: ${{ inputs.legacy }}
        LOCK: ${{ inputs.lock }}
        PLATFORM: ${{ inputs.platform }}
        PROVENANCE: ${{ inputs.provenance }}
        SBOM: ${{ inputs.sbom }}
        SIGHTLINE_SIGNING_POLICY: ${{ inputs.policy }}
        SIGNER: ${{ inputs.signer }}
