"""Finds methods that look like hooks of Starling or of another framework, but that nothing calls."""

from __future__ import annotations

import difflib
from typing import List

from .._reflection.user_code import References, is_user_file, list_methods
from ..algorithm import Algorithm
from ..gossip import Gossip
from ..task import Task

# For each of Starling's methods, the names that Lightning, transformers, Flower and research code use for it.
_OTHER_NAMES = {
    "collate": "collate_fn collate_batch data_collator",
    "optimizer": "configure_optimizers create_optimizer get_optimizer make_optimizer",
    "loss": "training_step train_step compute_loss loss_fn criterion",
    "fit": "train train_epoch train_one_epoch local_train scheduler lr_scheduler on_train_batch_end on_train_epoch_start on_train_epoch_end",
    "metrics": "validation_step test_step eval_step compute_metrics",
    "evaluate": "test validate",
    "outputs": "forward",
    "data": "train_dataloader val_dataloader test_dataloader prepare_data setup transform augment",
    "sample_weights": "sampler",
    "client": "client_update client_step local_update local_step local_train local train fit",
    "server": "server_update server_step aggregate aggregate_fit aggregate_train",
    "send": "client client_update local_update local_step local_train local train",
    "mix": "server aggregate receive combine gossip",
    "init": "init_state initial_state initialize initialise",
    "personal": "personal_model personalize personalise",
}


def find_ignored_methods(kind: type, base: type) -> List[str]:
    """Return notes on the methods of a task, client or algorithm that have no effect. `base` is Starling's class."""
    hooks = [name for name in dir(base) if not name.startswith("_")]
    if base is Task:
        hooks += ["fit", "optimizer", "evaluate", "sample_weights"]
    if base is Algorithm:
        hooks += ["init", "personal", "message", "sends"]
    if base is Gossip:
        hooks += ["init"]
    defined = {name: method for name, method in list_methods(kind) if is_user_file(method.__code__.co_filename)}
    used = References([kind]).names
    aliased = [getattr(kind, hook, None) for hook in hooks]
    unused = [name for name in defined if not name.startswith("_") and name not in (*hooks, *used) and getattr(kind, name) not in aliased]
    if unused and base is Algorithm and all(getattr(kind, hook) is getattr(base, hook) for hook in ("client", "server")):
        return [f"{kind.__name__} defines neither client nor server, so it runs plain FedAvg, and nothing calls {', '.join(unused)}."]
    if unused and base is Gossip and all(getattr(kind, hook) is getattr(base, hook) for hook in ("send", "mix")):
        return [f"{kind.__name__} defines neither send nor mix, so it runs plain DFedAvg, and nothing calls {', '.join(unused)}."]
    found = []
    if base is Gossip and "personal" in unused:
        found.append(f"{kind.__name__}.personal has no effect, because a node's first state is the model that is evaluated.")
    for name in unused:
        meant = [hook for hook in hooks if name in _OTHER_NAMES.get(hook, "").split()] or difflib.get_close_matches(name, hooks, 1, 0.8)
        if meant:
            found.append(f"{kind.__name__}.{name} has no effect, because Starling does not call it; call it from the method {meant[0]}.")
    return found
