provenance: {builder: ""}
