"""Restarts outdated servers of a StatefulSet with the strategy OnDelete, one at a time and the leader last."""

from sightline_vault.rollout.runner import roll
from sightline_vault.rollout.steps import ClusterStatus, Done, Pod, Replace, Wait, next_step, order

__all__ = ["ClusterStatus", "Done", "Pod", "Replace", "Wait", "next_step", "order", "roll"]
