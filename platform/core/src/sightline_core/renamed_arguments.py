"""Renamed keyword arguments: the old names still work, but are not in the signature."""

from collections.abc import Callable
from functools import wraps
from typing import Any, TypeVar, cast

_Function = TypeVar("_Function", bound=Callable[..., Any])


def renamed_arguments(**names: str) -> Callable[[_Function], _Function]:
    """Accept old keywords: `@renamed_arguments(old="new")`. A call with both names raises `TypeError`."""

    def decorate(function: _Function) -> _Function:
        @wraps(function)
        def call(*args: Any, **kwargs: Any) -> Any:
            for old, new in names.items():
                if old in kwargs:
                    if new in kwargs:
                        message = f"{function.__qualname__}() got both `{new}` and its old name `{old}`; remove `{old}`"
                        raise TypeError(message)
                    kwargs[new] = kwargs.pop(old)
            return function(*args, **kwargs)

        return cast("_Function", call)

    return decorate
