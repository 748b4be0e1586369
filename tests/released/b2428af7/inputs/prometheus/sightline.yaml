# Two environments that share one server. The tests replace its address.
version: sightline/project/v1
name: shop
environments:
  staging: {prometheus: {url: "http://127.0.0.1:1"}}
  prod: {}
prometheus: {url: "http://127.0.0.1:1"}
slos: {path: slos, backend: prometheus}
