summary: {verifiedLevels: [SLSA_SOURCE_LEVEL_3]}
