"""What a worker finds out during a call. It is sent with the call's answer, and the engine shows each finding once per run."""

from __future__ import annotations

from typing import List

_pending: List[List[str]] = []


def add(text: str) -> None:
    """Tell the user something, in one sentence."""
    report("note", text)


def reject(text: str) -> None:
    """Make the current call fail. A stored run that tolerates hidden state continues, with the text as a finding."""
    report("fault", text)


def reject_new(text: str) -> None:
    """Make the current call fail, because the user's code is not followed. A run from before that rule continues, with a finding."""
    report("unfollowed", text)


def report(kind: str, *values: str) -> None:
    """Queue a finding of one of the kinds that RunFindings.cs and FileFindings.cs read."""
    _pending.append([kind, *values])


def discard(kind: str) -> None:
    """Remove the queued findings of one kind."""
    _pending[:] = [finding for finding in _pending if finding[0] != kind]


def take() -> List[List[str]]:
    """Return the queued findings, and empty the queue."""
    taken = list(_pending)
    _pending.clear()
    return taken


def list_names(names: List[str]) -> str:
    """Return the first few names, for a message."""
    shown = ", ".join(names[:3])
    return shown if len(names) <= 3 else f"{shown} and {len(names) - 3} more"
