# There are no defaults: `sightline vault render CLUSTER.yaml --out DIR` writes all values to DIR/values.yaml.
# values.schema.json allows no other values.
{}
