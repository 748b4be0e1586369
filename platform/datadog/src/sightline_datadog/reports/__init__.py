"""Reports of plans and drift: Markdown for pull requests and issues, and JUnit XML."""
