provenance: {builder: "https://ci.example.com"}
