certificate: {build_config_uri: "https://github.com/acme/builders/.github/workflows/build.yml@refs/heads/main"}
