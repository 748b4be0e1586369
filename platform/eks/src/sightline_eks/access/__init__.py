"""Who may do what: personas become access entries and RBAC objects, from which the matrix is computed."""
