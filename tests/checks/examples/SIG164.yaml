certificate: {runner_environment: self-hosted}
