# Rendered by `sightline eks render`: edit the specs instead.
---
apiVersion: kyverno.io/v1
kind: ClusterPolicy
metadata:
  name: sightline-images-audit
  annotations:
    pod-policies.kyverno.io/autogen-controllers: none
  labels:
    app.kubernetes.io/name: sightline-images
spec:
  background: true
  emitWarning: true
  webhookConfiguration:
    failurePolicy: Ignore
    timeoutSeconds: 15
  rules:
  - name: sightline.signature
    match:
      any:
      - resources:
          kinds:
          - Pod
          namespaces:
          - shop
          operations:
          - CREATE
          - UPDATE
    preconditions:
      all:
      - key: '{{ [request.object.spec.containers || `[]`, request.object.spec.initContainers || `[]`, request.object.spec.ephemeralContainers || `[]`][].image == [request.oldObject.spec.containers || `[]`, request.oldObject.spec.initContainers || `[]`, request.oldObject.spec.ephemeralContainers || `[]`][].image }}'
        operator: Equals
        value: false
    imageExtractors:
      Pod:
      - name: containers
        path: /spec/containers/*/image
        jmesPath: (regex_replace_all('(:[^/:@]*)?(@.*)?$', @, '') | regex_match('^([^/]*[.:][^/]*|localhost)/', @) && @ || join('', ['docker.io/', @]) | regex_replace_all('^(index|registry-1)[.]docker[.]io/', @, 'docker.io/') | regex_replace_all('^docker[.]io/([^/]+)$', @, 'docker.io/library/$1') | regex_match('^registry\.example\.com/platform/sightline-[^/]*$', @)) && @ || 'unmatched.invalid/image'
      - name: initContainers
        path: /spec/initContainers/*/image
        jmesPath: (regex_replace_all('(:[^/:@]*)?(@.*)?$', @, '') | regex_match('^([^/]*[.:][^/]*|localhost)/', @) && @ || join('', ['docker.io/', @]) | regex_replace_all('^(index|registry-1)[.]docker[.]io/', @, 'docker.io/') | regex_replace_all('^docker[.]io/([^/]+)$', @, 'docker.io/library/$1') | regex_match('^registry\.example\.com/platform/sightline-[^/]*$', @)) && @ || 'unmatched.invalid/image'
      - name: ephemeralContainers
        path: /spec/ephemeralContainers/*/image
        jmesPath: (regex_replace_all('(:[^/:@]*)?(@.*)?$', @, '') | regex_match('^([^/]*[.:][^/]*|localhost)/', @) && @ || join('', ['docker.io/', @]) | regex_replace_all('^(index|registry-1)[.]docker[.]io/', @, 'docker.io/') | regex_replace_all('^docker[.]io/([^/]+)$', @, 'docker.io/library/$1') | regex_match('^registry\.example\.com/platform/sightline-[^/]*$', @)) && @ || 'unmatched.invalid/image'
      - name: volumes
        path: /spec/volumes/*/image/reference
        jmesPath: (regex_replace_all('(:[^/:@]*)?(@.*)?$', @, '') | regex_match('^([^/]*[.:][^/]*|localhost)/', @) && @ || join('', ['docker.io/', @]) | regex_replace_all('^(index|registry-1)[.]docker[.]io/', @, 'docker.io/') | regex_replace_all('^docker[.]io/([^/]+)$', @, 'docker.io/library/$1') | regex_match('^registry\.example\.com/platform/sightline-[^/]*$', @)) && @ || 'unmatched.invalid/image'
    verifyImages:
    - imageReferences:
      - registry.example.com/platform/sightline-*:*
      - registry.example.com/platform/sightline-*@*
      failureAction: Audit
      mutateDigest: false
      useCache: false
      verifyDigest: false
      required: false
      imageRegistryCredentials:
        providers:
        - default
        - amazon
        - azure
        - github
        - google
      type: SigstoreBundle
      attestations:
      - type: https://sigstore.dev/cosign/sign/v1
        attestors:
        - count: 1
          entries:
          - keyless:
              issuerRegExp: ^https://token\.actions\.githubusercontent\.com$
              subjectRegExp: ^https://github\.com/your\.org/sightline/\.github/workflows/release\.yml@refs/tags/v[^/]*$
              rekor:
                url: https://unused.invalid
  - name: sightline.provenance
    match:
      any:
      - resources:
          kinds:
          - Pod
          namespaces:
          - shop
          operations:
          - CREATE
          - UPDATE
    preconditions:
      all:
      - key: '{{ [request.object.spec.containers || `[]`, request.object.spec.initContainers || `[]`, request.object.spec.ephemeralContainers || `[]`][].image == [request.oldObject.spec.containers || `[]`, request.oldObject.spec.initContainers || `[]`, request.oldObject.spec.ephemeralContainers || `[]`][].image }}'
        operator: Equals
        value: false
    imageExtractors:
      Pod:
      - name: containers
        path: /spec/containers/*/image
        jmesPath: (regex_replace_all('(:[^/:@]*)?(@.*)?$', @, '') | regex_match('^([^/]*[.:][^/]*|localhost)/', @) && @ || join('', ['docker.io/', @]) | regex_replace_all('^(index|registry-1)[.]docker[.]io/', @, 'docker.io/') | regex_replace_all('^docker[.]io/([^/]+)$', @, 'docker.io/library/$1') | regex_match('^registry\.example\.com/platform/sightline-[^/]*$', @)) && @ || 'unmatched.invalid/image'
      - name: initContainers
        path: /spec/initContainers/*/image
        jmesPath: (regex_replace_all('(:[^/:@]*)?(@.*)?$', @, '') | regex_match('^([^/]*[.:][^/]*|localhost)/', @) && @ || join('', ['docker.io/', @]) | regex_replace_all('^(index|registry-1)[.]docker[.]io/', @, 'docker.io/') | regex_replace_all('^docker[.]io/([^/]+)$', @, 'docker.io/library/$1') | regex_match('^registry\.example\.com/platform/sightline-[^/]*$', @)) && @ || 'unmatched.invalid/image'
      - name: ephemeralContainers
        path: /spec/ephemeralContainers/*/image
        jmesPath: (regex_replace_all('(:[^/:@]*)?(@.*)?$', @, '') | regex_match('^([^/]*[.:][^/]*|localhost)/', @) && @ || join('', ['docker.io/', @]) | regex_replace_all('^(index|registry-1)[.]docker[.]io/', @, 'docker.io/') | regex_replace_all('^docker[.]io/([^/]+)$', @, 'docker.io/library/$1') | regex_match('^registry\.example\.com/platform/sightline-[^/]*$', @)) && @ || 'unmatched.invalid/image'
      - name: volumes
        path: /spec/volumes/*/image/reference
        jmesPath: (regex_replace_all('(:[^/:@]*)?(@.*)?$', @, '') | regex_match('^([^/]*[.:][^/]*|localhost)/', @) && @ || join('', ['docker.io/', @]) | regex_replace_all('^(index|registry-1)[.]docker[.]io/', @, 'docker.io/') | regex_replace_all('^docker[.]io/([^/]+)$', @, 'docker.io/library/$1') | regex_match('^registry\.example\.com/platform/sightline-[^/]*$', @)) && @ || 'unmatched.invalid/image'
    verifyImages:
    - imageReferences:
      - registry.example.com/platform/sightline-*:*
      - registry.example.com/platform/sightline-*@*
      failureAction: Audit
      mutateDigest: false
      useCache: false
      verifyDigest: false
      required: false
      imageRegistryCredentials:
        providers:
        - default
        - amazon
        - azure
        - github
        - google
      type: SigstoreBundle
      attestations:
      - type: https://slsa.dev/provenance/v1
        attestors:
        - count: 1
          entries:
          - keyless:
              issuerRegExp: ^https://token\.actions\.githubusercontent\.com$
              subjectRegExp: ^https://github\.com/your\.org/sightline/\.github/workflows/release\.yml@refs/tags/v[^/]*$
              rekor:
                url: https://unused.invalid
        conditions:
        - all:
          - key: '{{ [buildDefinition.externalParameters.workflow.repository || '''', buildDefinition.externalParameters.source.uri || '''', buildDefinition.externalParameters.source || '''', buildDefinition.externalParameters.repository || '''', buildDefinition.resolvedDependencies[0].uri || ''''][?type(@) == ''string'' && @ != ''''] | regex_replace_all(''^(?:git[+])?([a-z]+://[^/]+/[^@#?]*?)(?:[.]git)?/?(?:[@#?].*)?$'', [0] || '''', ''$1'') | @ != '''' && regex_match(''^https://github\.com/your\.org/sightline$'', @) && !contains(split(@, ''/''), ''..'') }}'
            operator: Equals
            value: true
            message: the provenance names another source
  - name: sightline.sbom
    match:
      any:
      - resources:
          kinds:
          - Pod
          namespaces:
          - shop
          operations:
          - CREATE
          - UPDATE
    preconditions:
      all:
      - key: '{{ [request.object.spec.containers || `[]`, request.object.spec.initContainers || `[]`, request.object.spec.ephemeralContainers || `[]`][].image == [request.oldObject.spec.containers || `[]`, request.oldObject.spec.initContainers || `[]`, request.oldObject.spec.ephemeralContainers || `[]`][].image }}'
        operator: Equals
        value: false
    imageExtractors:
      Pod:
      - name: containers
        path: /spec/containers/*/image
        jmesPath: (regex_replace_all('(:[^/:@]*)?(@.*)?$', @, '') | regex_match('^([^/]*[.:][^/]*|localhost)/', @) && @ || join('', ['docker.io/', @]) | regex_replace_all('^(index|registry-1)[.]docker[.]io/', @, 'docker.io/') | regex_replace_all('^docker[.]io/([^/]+)$', @, 'docker.io/library/$1') | regex_match('^registry\.example\.com/platform/sightline-[^/]*$', @)) && @ || 'unmatched.invalid/image'
      - name: initContainers
        path: /spec/initContainers/*/image
        jmesPath: (regex_replace_all('(:[^/:@]*)?(@.*)?$', @, '') | regex_match('^([^/]*[.:][^/]*|localhost)/', @) && @ || join('', ['docker.io/', @]) | regex_replace_all('^(index|registry-1)[.]docker[.]io/', @, 'docker.io/') | regex_replace_all('^docker[.]io/([^/]+)$', @, 'docker.io/library/$1') | regex_match('^registry\.example\.com/platform/sightline-[^/]*$', @)) && @ || 'unmatched.invalid/image'
      - name: ephemeralContainers
        path: /spec/ephemeralContainers/*/image
        jmesPath: (regex_replace_all('(:[^/:@]*)?(@.*)?$', @, '') | regex_match('^([^/]*[.:][^/]*|localhost)/', @) && @ || join('', ['docker.io/', @]) | regex_replace_all('^(index|registry-1)[.]docker[.]io/', @, 'docker.io/') | regex_replace_all('^docker[.]io/([^/]+)$', @, 'docker.io/library/$1') | regex_match('^registry\.example\.com/platform/sightline-[^/]*$', @)) && @ || 'unmatched.invalid/image'
      - name: volumes
        path: /spec/volumes/*/image/reference
        jmesPath: (regex_replace_all('(:[^/:@]*)?(@.*)?$', @, '') | regex_match('^([^/]*[.:][^/]*|localhost)/', @) && @ || join('', ['docker.io/', @]) | regex_replace_all('^(index|registry-1)[.]docker[.]io/', @, 'docker.io/') | regex_replace_all('^docker[.]io/([^/]+)$', @, 'docker.io/library/$1') | regex_match('^registry\.example\.com/platform/sightline-[^/]*$', @)) && @ || 'unmatched.invalid/image'
    verifyImages:
    - imageReferences:
      - registry.example.com/platform/sightline-*:*
      - registry.example.com/platform/sightline-*@*
      failureAction: Audit
      mutateDigest: false
      useCache: false
      verifyDigest: false
      required: false
      imageRegistryCredentials:
        providers:
        - default
        - amazon
        - azure
        - github
        - google
      type: SigstoreBundle
      attestations:
      - type: https://cyclonedx.org/bom
        attestors:
        - count: 1
          entries:
          - keyless:
              issuerRegExp: ^https://token\.actions\.githubusercontent\.com$
              subjectRegExp: ^https://github\.com/your\.org/sightline/\.github/workflows/release\.yml@refs/tags/v[^/]*$
              rekor:
                url: https://unused.invalid
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: sightline-images-known
  labels:
    app.kubernetes.io/name: sightline-images
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - apiGroups:
      - ''
      apiVersions:
      - v1
      resources:
      - pods
      - pods/ephemeralcontainers
      operations:
      - CREATE
      - UPDATE
  variables:
  - name: old
    expression: 'oldObject == null ? [] : oldObject.spec.?containers.orValue([]).map(c, c.?image.orValue('''')) + oldObject.spec.?initContainers.orValue([]).map(c, c.?image.orValue('''')) + oldObject.spec.?ephemeralContainers.orValue([]).map(c, c.?image.orValue('''')) + oldObject.spec.?volumes.orValue([]).map(v, has(v.image), v.image.?reference.orValue(''''))'
  - name: new
    expression: (object.spec.?containers.orValue([]).map(c, c.?image.orValue('')) + object.spec.?initContainers.orValue([]).map(c, c.?image.orValue('')) + object.spec.?ephemeralContainers.orValue([]).map(c, c.?image.orValue('')) + object.spec.?volumes.orValue([]).map(v, has(v.image), v.image.?reference.orValue(''))).filter(i, !(i in variables.old))
  - name: invalid
    expression: variables.new.filter(i, !i.matches('^([a-z0-9]([a-z0-9-]*[a-z0-9])?([.][a-z0-9]([a-z0-9-]*[a-z0-9])?)*(:[0-9]+)?/)?[a-z0-9]+(([.]|__?|-+)[a-z0-9]+)*(/[a-z0-9]+(([.]|__?|-+)[a-z0-9]+)*)*(:[A-Za-z0-9_][A-Za-z0-9_.-]{0,127})?(@sha256:[0-9a-f]{64})?$') || size(i.find('^[^@]*')) > 240)
  - name: unknown
    expression: 'variables.new.filter(i, ![i.find(''^[^@]*'').find(''^(.*/)?[^/:]*'')].map(r, r.matches(''^([^/]*[.:][^/]*|localhost)/'') ? r : ''docker.io/'' + r).map(r, r.matches(''^(index|registry-1)[.]docker[.]io/'') ? ''docker.io'' + r.find(''/.*'') : r).map(r, r.matches(''^docker[.]io/([^/]+)$'') ? ''docker.io/library'' + r.find(''/.*'') : r)[0].matches("^registry\\.example\\.com/platform/sightline-[^/]*$|^docker\\.io/library/postgres$|^docker\\.io/library/redis$|^docker\\.io/hashicorp/vault$"))'
  validations:
  - expression: size(variables.invalid) == 0
    messageExpression: ''''' + variables.invalid[0] + '' is no image name in lower case'''
    reason: Forbidden
  - expression: size(variables.unknown) == 0
    messageExpression: '''no rule of the signing policy matches '' + variables.unknown[0] + '': add one, or add it to admission.exempt'''
    reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: sightline-images-known-audit
  labels:
    app.kubernetes.io/name: sightline-images
spec:
  policyName: sightline-images-known
  validationActions:
  - Warn
  - Audit
  matchResources:
    namespaceSelector:
      matchExpressions:
      - key: kubernetes.io/metadata.name
        operator: In
        values:
        - shop
