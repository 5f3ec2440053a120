"""Calls the two methods with which an algorithm decides what travels: `message` for each client, and `sends` for each round."""

from __future__ import annotations

from typing import Any, Dict, List

from torch import Tensor

from .._common import seeds
from .._reflection.method_errors import create_method_error
from ..algorithm import Round
from .algorithm_results import copy_results


def write_messages(algorithm: Any, t: Round, state: Dict[str, Any], results: Dict[str, Tensor], call: Dict[str, Any]) -> None:
    """Copy the message of each selected client to the results named "NAME CLIENT"."""
    versions = {name: tensor._version for name, tensor in state.items()}
    for client, seed in zip(list(t.senders), call["seeds"]):
        seeds.seed_step(seed >> 2, stage=0)
        message = algorithm.message(t, client, **state)
        for name, tensor in state.items():
            if tensor._version != versions[name]:
                raise create_method_error(algorithm, "message", f" changes '{name}' in place; change a clone, or update the state in server")
        if isinstance(message, dict):
            message = {name: value for name, value in message.items() if name not in call["unsent"]}
        copy_results(algorithm, "message", message, {name: results[f"{name} {client}"] for name in call["names"]})


def list_sent_names(algorithm: Any, first_round: int, round_seeds: List[int], down: List[str], up: List[str]) -> List[List[str]]:
    """Return the result of `sends` for consecutive rounds. Raises TypeError if it is invalid."""
    rounds = list(enumerate(round_seeds, first_round))
    sent = [_call_sends(algorithm, number, seed, down, up) for number, seed in rounds]
    # The server and the clients ask separately, and not all from round 1.
    for number, seed in reversed(rounds):
        if _call_sends(algorithm, number, seed, down, up) != sent[number - first_round]:
            raise create_method_error(algorithm, "sends", f" gives different names for round {number}; use only round, rng and the options")
    return sent


def _call_sends(algorithm: Any, number: int, seed: int, down: List[str], up: List[str]) -> List[str]:
    names = algorithm.sends(number, seeds.create_generator(seed))
    known = list(dict.fromkeys(down + up))
    if not isinstance(names, (list, tuple, set, frozenset)) or not all(isinstance(name, str) for name in names):
        raise create_method_error(algorithm, "sends", f" must return a list of names from {known}, but returned {names!r:.80} in round {number}")
    if unknown := sorted(set(names) - set(known)):
        raise create_method_error(algorithm, "sends", f" lists '{unknown[0]}' in round {number}, which is not a message; choose from {known}")
    if set(names).isdisjoint(up):
        raise create_method_error(algorithm, "sends", f" lists no update in round {number}; add at least one of {up}")
    return [name for name in known if name in names]
