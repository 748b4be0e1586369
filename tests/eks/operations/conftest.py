from tests.eks.operations.schemas import few_schemas  # noqa: F401 - a fixture
