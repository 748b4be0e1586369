certificate: {source_repository_uri: "https://github.com/acme/fork"}
