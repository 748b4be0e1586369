"""A table that forgets what was not used for longest, and is cheap to save."""

from hashlib import blake2b

import msgspec

_start_hash = blake2b(digest_size=8).copy
"""Faster than the constructor."""
_from_bytes = int.from_bytes


def digest(text: str) -> int:
    """Return 64 bits that stand for a text, the same in every process."""
    hashed = _start_hash()
    hashed.update(text.encode())
    return _from_bytes(hashed.digest())


class LruTable[V](msgspec.Struct):
    """Has two generations. When the entries of the new one weigh more than `capacity`, the old one is dropped.

    `forgotten` counts the entries that were lost in this way, and `since` is when the new generation began.
    """

    capacity: int
    weight: int = 0
    new: dict[int, V] = {}
    old: dict[int, V] = {}
    since: float = 0
    forgotten: int = 0

    def get(self, key: int) -> V | None:
        """Return a value; None if it is unknown or forgotten."""
        value = self.new.get(key)
        return self.old.get(key) if value is None else value

    def put(self, key: int, value: V, weight: int = 1) -> None:
        """Set a value, and make it recent."""
        if key not in self.new:
            if self.weight >= self.capacity:
                self.overflow()
            self.weight += weight
        self.new[key] = value

    def overflow(self) -> None:
        """Drop the old generation for lack of room."""
        self.forgotten += sum(key not in self.new for key in self.old)
        self.old, self.new, self.weight, self.since = self.new, {}, 0, 0

    def expire(self, now: float, keep_s: float, min_weight: int) -> None:
        """Drop the old generation if it was not used for `keep_s`, and the new one has `min_weight`."""
        self.since = self.since or now
        if now - self.since >= keep_s and self.weight >= min(min_weight, self.capacity // 2):
            self.old, self.new, self.weight, self.since = self.new, {}, 0, now


def add_flags(table: LruTable[int], key: int, flags: int) -> int:
    """Set bits of a value, and return what it was; 0 if it was unknown. It is `get` and `put` in half the time."""
    new = table.new
    if key in new:
        before = new[key]
    else:
        before = table.old.get(key, 0)
        if table.weight >= table.capacity:
            table.overflow()
        table.weight += 1
    table.new[key] = before | flags
    return before
