"""The components. Each module or package has `build(env)`, which yields those that it adds to an environment."""
