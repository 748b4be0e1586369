provenance: {annotations: {dirty: true}}
