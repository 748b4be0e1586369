# Rendered by `sightline eks render`: edit the specs instead.
---
apiVersion: policies.kyverno.io/v1
kind: ImageValidatingPolicy
metadata:
  name: sightline-images-audit
  labels:
    app.kubernetes.io/name: sightline-images
spec:
  validationActions:
  - Audit
  - Warn
  failurePolicy: Ignore
  webhookConfiguration:
    timeoutSeconds: 15
  evaluation:
    background:
      enabled: true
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
    namespaceSelector:
      matchExpressions:
      - key: kubernetes.io/metadata.name
        operator: In
        values:
        - vault
  matchConditions:
  - name: new-images
    expression: size((object.spec.?containers.orValue([]).map(c, c.?image.orValue('')) + object.spec.?initContainers.orValue([]).map(c, c.?image.orValue('')) + object.spec.?ephemeralContainers.orValue([]).map(c, c.?image.orValue('')) + object.spec.?volumes.orValue([]).map(v, has(v.image), v.image.?reference.orValue(''))).filter(i, request.operation != 'UPDATE' || !(i in oldObject.spec.?containers.orValue([]).map(c, c.?image.orValue('')) + oldObject.spec.?initContainers.orValue([]).map(c, c.?image.orValue('')) + oldObject.spec.?ephemeralContainers.orValue([]).map(c, c.?image.orValue('')) + oldObject.spec.?volumes.orValue([]).map(v, has(v.image), v.image.?reference.orValue(''))))) > 0
  matchImageReferences:
  - expression: '[ref.find(''^[^@]*'').find(''^(.*/)?[^/:]*'')].map(r, r.matches(''^([^/]*[.:][^/]*|localhost)/'') ? r : ''docker.io/'' + r).map(r, r.matches(''^(index|registry-1)[.]docker[.]io/'') ? ''docker.io'' + r.find(''/.*'') : r).map(r, r.matches(''^docker[.]io/([^/]+)$'') ? ''docker.io/library'' + r.find(''/.*'') : r)[0].matches("^registry\\.example\\.com/platform/sightline-[^/]*$")'
  images:
  - name: containers
    expression: '[]'
  - name: initContainers
    expression: '[]'
  - name: ephemeralContainers
    expression: '[]'
  - name: added
    expression: (object.spec.?containers.orValue([]).map(c, c.?image.orValue('')) + object.spec.?initContainers.orValue([]).map(c, c.?image.orValue('')) + object.spec.?ephemeralContainers.orValue([]).map(c, c.?image.orValue('')) + object.spec.?volumes.orValue([]).map(v, has(v.image), v.image.?reference.orValue(''))).filter(i, request.operation != 'UPDATE' || !(i in oldObject.spec.?containers.orValue([]).map(c, c.?image.orValue('')) + oldObject.spec.?initContainers.orValue([]).map(c, c.?image.orValue('')) + oldObject.spec.?ephemeralContainers.orValue([]).map(c, c.?image.orValue('')) + oldObject.spec.?volumes.orValue([]).map(v, has(v.image), v.image.?reference.orValue('')))).distinct()
  validationConfigurations:
    mutateDigest: false
    verifyDigest: false
    required: true
  credentials:
    providers:
    - default
    - amazon
    - azure
    - github
    - google
  attestors:
  - name: release
    cosign:
      keyless:
        identities:
        - issuerRegExp: ^https://token\.actions\.githubusercontent\.com$
          subjectRegExp: ^https://github\.com/your\.org/sightline/\.github/workflows/release\.yml@refs/tags/v[^/]*$
      ctlog:
        url: https://unused.invalid
  attestations:
  - name: type0
    intoto:
      type: https://sigstore.dev/cosign/sign/v1
  - name: type1
    intoto:
      type: https://slsa.dev/provenance/v1
  - name: type2
    intoto:
      type: https://slsa.dev/provenance/v0.2
  - name: type3
    intoto:
      type: https://cyclonedx.org/bom
  variables:
  - name: refused0
    expression: 'images.added.filter(i, [i.find(''^[^@]*'').find(''^(.*/)?[^/:]*'')].map(r, r.matches(''^([^/]*[.:][^/]*|localhost)/'') ? r : ''docker.io/'' + r).map(r, r.matches(''^(index|registry-1)[.]docker[.]io/'') ? ''docker.io'' + r.find(''/.*'') : r).map(r, r.matches(''^docker[.]io/([^/]+)$'') ? ''docker.io/library'' + r.find(''/.*'') : r)[0].matches("^registry\\.example\\.com/platform/sightline-[^/]*$") && ![''release''].exists(s, verifyAttestationSignatures(i, attestations.type0, [attestors[s]]) > 0 && [extractPayload(i, attestations.type0)].all(p, [p.subject.filter(e, !i.contains(''@'') || i.endsWith(''@sha256:'' + dyn(e.?digest.?sha256.orValue('''')))).map(e, e.?annotations.?repository.orValue(dyn(e.?name.orValue('''')))).filter(e, !(e in ['''', ''_'']))].all(names, size(names) == 0 || names.exists(e, e.contains(''/'') && [[regex.replace(e, ''^https://'', '''').lowerAscii().find(''^[^@]*'').find(''^(.*/)?[^/:]*'')].map(r, r.matches(''^([^/]*[.:][^/]*|localhost)/'') ? r : ''docker.io/'' + r).map(r, r.matches(''^(index|registry-1)[.]docker[.]io/'') ? ''docker.io'' + r.find(''/.*'') : r).map(r, r.matches(''^docker[.]io/([^/]+)$'') ? ''docker.io/library'' + r.find(''/.*'') : r)[0]].all(n, n == [i.find(''^[^@]*'').find(''^(.*/)?[^/:]*'')].map(r, r.matches(''^([^/]*[.:][^/]*|localhost)/'') ? r : ''docker.io/'' + r).map(r, r.matches(''^(index|registry-1)[.]docker[.]io/'') ? ''docker.io'' + r.find(''/.*'') : r).map(r, r.matches(''^docker[.]io/([^/]+)$'') ? ''docker.io/library'' + r.find(''/.*'') : r)[0] || n.matches("^ghcr\\.io/your\\.org/sightline-[^/]*$")))))))'
  - name: refused1
    expression: 'images.added.filter(i, [i.find(''^[^@]*'').find(''^(.*/)?[^/:]*'')].map(r, r.matches(''^([^/]*[.:][^/]*|localhost)/'') ? r : ''docker.io/'' + r).map(r, r.matches(''^(index|registry-1)[.]docker[.]io/'') ? ''docker.io'' + r.find(''/.*'') : r).map(r, r.matches(''^docker[.]io/([^/]+)$'') ? ''docker.io/library'' + r.find(''/.*'') : r)[0].matches("^registry\\.example\\.com/platform/sightline-[^/]*$") && ![''release''].exists(s, verifyAttestationSignatures(i, attestations.type1, [attestors[s]]) > 0 && [extractPayload(i, attestations.type1)].all(p, [regex.replace(([dyn(p.?predicate.?buildDefinition.?externalParameters.?workflow.?repository.orValue('''')), dyn(p.?predicate.?buildDefinition.?externalParameters.?source.?uri.orValue('''')), dyn(p.?predicate.?buildDefinition.?externalParameters.?source.orValue('''')), dyn(p.?predicate.?buildDefinition.?externalParameters.?repository.orValue('''')), dyn(p.?predicate.?buildDefinition.?resolvedDependencies[?0].?uri.orValue('''')), dyn(p.?predicate.?buildDefinition.?externalParameters.?source.?repository.orValue(''''))].filter(v, v != '''').filter(v, type(v) == string) + [''''])[0], "^(?:git[+])?([a-z]+://[^/]+/[^@#?]*?)(?:[.]git)?/?(?:[@#?].*)?$", r''\1'')].all(u, u != '''' && u.matches("^https://github\\.com/your\\.org/sightline$") && !(''..'' in u.split(''/''))) && [dyn(p.?predicate.?buildDefinition.?resolvedDependencies[?0].?annotations.?dirty.orValue(''''))].filter(v, v != '''').all(v, v == false)) || verifyAttestationSignatures(i, attestations.type2, [attestors[s]]) > 0 && [extractPayload(i, attestations.type2)].all(p, [regex.replace(([dyn(p.?predicate.?invocation.?configSource.?uri.orValue('''')), dyn(p.?predicate.?materials[?0].?uri.orValue(''''))].filter(v, v != '''').filter(v, type(v) == string) + [''''])[0], "^(?:git[+])?([a-z]+://[^/]+/[^@#?]*?)(?:[.]git)?/?(?:[@#?].*)?$", r''\1'')].all(u, u != '''' && u.matches("^https://github\\.com/your\\.org/sightline$") && !(''..'' in u.split(''/''))) && [dyn(p.?predicate.?invocation.?configSource.?annotations.?dirty.orValue('''')), dyn(p.?predicate.?materials[?0].?annotations.?dirty.orValue(''''))].filter(v, v != '''').all(v, v == false))))'
  - name: refused2
    expression: 'images.added.filter(i, [i.find(''^[^@]*'').find(''^(.*/)?[^/:]*'')].map(r, r.matches(''^([^/]*[.:][^/]*|localhost)/'') ? r : ''docker.io/'' + r).map(r, r.matches(''^(index|registry-1)[.]docker[.]io/'') ? ''docker.io'' + r.find(''/.*'') : r).map(r, r.matches(''^docker[.]io/([^/]+)$'') ? ''docker.io/library'' + r.find(''/.*'') : r)[0].matches("^registry\\.example\\.com/platform/sightline-[^/]*$") && ![''release''].exists(s, verifyAttestationSignatures(i, attestations.type3, [attestors[s]]) > 0))'
  validations:
  - expression: size(variables.refused0) == 0
    messageExpression: '''sightline.signature: '' + variables.refused0[0] + '' lacks it by release, or it was signed for another repository'''
  - expression: size(variables.refused1) == 0
    messageExpression: '''sightline.provenance: '' + variables.refused1[0] + '' lacks it by release, or the provenance names another source or a dirty tree'''
  - expression: size(variables.refused2) == 0
    messageExpression: '''sightline.sbom: '' + variables.refused2[0] + '' lacks it by release'''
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
        - vault
