"""Software bills of materials in CycloneDX: creating, comparing and scanning them."""
