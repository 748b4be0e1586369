node_groups:
  - {name: system, instance_types: [m7i.large, m7g.large]}
