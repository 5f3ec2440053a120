"""A task's own loop, optimiser and sampling give the results of plain PyTorch."""

import copy
import json
import shutil
from concurrent.futures import ThreadPoolExecutor

import numpy as np
import own_loops
import pytest
import torch
from conftest import ROOT, call, can_train_models_of, run_all, write_all
from test_clients import serve  # noqa: F401

import starling
from starling._common import tensors
from starling._task.task_methods import find_methods

ROUNDS, RATE, BATCH = 3, 0.01, 8
IN_ORDER = {"shuffle": False}
ADAM = {"optimizer": {"kind": "adam"}}
PERSONAL = {"parts": {"personal": "0.*"}}
RING = {"topology": {"kind": "ring"}}
WARM_UP = {"epochs": None, "steps": 4, "clip_norm": 0.1, "schedule": {"kind": "cosine", "warmup": 3, "clock": "step"}}
GROUPS = {"optimizer": {"kind": "adamw", "weight_decay": 0.1}, "groups": [{"on": ["*.bias", "norm.*"], "weight_decay": 0, "rate_factor": 2}]}
SCRIPTS = ["Gan", "Gpt", *(["Detection"] if can_train_models_of("torchvision") else [])]
SETTINGS = {
    **{name: dict(algorithm={"name": name}) for name in ("fedavg", "fedau", "diloco", "fednova")},
    **{name: dict(algorithm={"name": name}, **RING) for name in ("dfedavg", "sgp")},
    "choco_sgd": dict(algorithm={"name": "choco_sgd", "consensus_step": 0.5}, compression={"up": {"kind": "none"}}, **RING),
    "personal": dict(model=PERSONAL),
    "frozen": dict(model={"parts": {"frozen": "0.*"}, "buffers": {"kind": "frozen"}}),
    "decay": dict(local={"learning_rate_decay": 0.5, "epochs": 2}),
    # The engine sends about a thousand samples at a time.
    "long": dict(local={"epochs": 60}, rounds=1),
}


def experiment(kind, model={}, local={}, **keys):
    local = {"epochs": 1, "batch_size": BATCH, "learning_rate": RATE, **local}
    return {
        "rounds": ROUNDS, "data": {"source": kind, "clients": 2}, "participation": {"kind": "full"},
        "model": {"kind": kind, "cpu_backend": "python", **model},
        "local": {key: value for key, value in local.items() if value is not None}, **keys,
    }


@pytest.fixture(scope="module")
def home(tmp_path_factory):
    folder = tmp_path_factory.mktemp("loops")
    shutil.copy(own_loops.__file__, folder)
    return folder


@pytest.fixture(scope="module")
def runs(home):
    return run_all(home, "own_loops.py", {
        **{f"{kind}-{name}": experiment(kind, **keys) for kind in ("Plain", "Fitting") for name, keys in SETTINGS.items()},
        **{kind: experiment(kind, local=IN_ORDER) for kind in SCRIPTS},
        **{f"{kind}-parallel": experiment(kind, local=IN_ORDER, parallelism=2) for kind in SCRIPTS},
        "short": experiment("Gan", local=IN_ORDER, rounds=1),
        "groups": experiment("GptWithoutOptimizer", local={**IN_ORDER, **GROUPS}),
        "passes": experiment("Fitting", {"passes": 2}, {"learning_rate_decay": 0.5}),
        "adam": experiment("Plain", local={**ADAM, **WARM_UP}),
        "own-adam": experiment("Optimizing", local=WARM_UP),
        "fedbn": experiment("Plain", PERSONAL, ADAM),
        "own-fedbn": experiment("Optimizing", PERSONAL),
        "sampler": experiment("Weighted"),
        "weights": experiment("WeightedByMethod", local={"drop_last": True}),
        "step": experiment("Stepping"),
        "python-step": experiment("Stepping", algorithm={"name": "Averaging"}),
        "names": experiment("OwnNames", {"optimizer": "adam"}),
    })


def create_initial_model(task, run):
    torch.manual_seed(json.loads(tensors.metadata(run.path / "model.safetensors")["python_model"])["task"]["seed"])
    return task.model()


def train_plainly(task, run):
    model = create_initial_model(task, run)
    for round in range(1, ROUNDS + 1):
        clients = [copy.deepcopy(model) for _ in range(2)]
        for client, local in enumerate(clients):
            batches = list(torch.utils.data.DataLoader(task.data(True, client), BATCH, collate_fn=task.collate))
            if hasattr(task, "fit"):
                task.fit(local, batches, starling.Step(round, client, rate=RATE))
            else:
                own_loops.train_classifier(local, batches, task.optimizer(local, RATE), task.loss)
        model.load_state_dict({name: sum(local.state_dict()[name] for local in clients) / 2 for name in model.state_dict()})
    return dict(model.state_dict())


def assert_same_parameters(one, other):
    for name, values in other.parameters.items():
        np.testing.assert_allclose(one.parameters[name], values, atol=2e-6, rtol=0, err_msg=name)


@pytest.mark.parametrize(("name", "kind"), [*zip(SCRIPTS, SCRIPTS), ("groups", "Gpt")])
def test_a_script_matches_a_plain_federated_loop(runs, name, kind):
    task = getattr(own_loops, kind)
    torch.testing.assert_close(dict(runs[name].model(task).state_dict()), train_plainly(task(), runs[name]), atol=1e-5, rtol=0)


def test_the_hash_is_the_same_with_two_workers_and_after_resume(home, runs):
    assert [runs[f"{kind}-parallel"].hash for kind in SCRIPTS] == [runs[kind].hash for kind in SCRIPTS]
    code, output = call("resume", "own_loops.py", runs["short"].path, "--rounds", ROUNDS, cwd=home)
    assert code == 0 and starling.load(runs["short"].path).hash == runs["Gan"].hash, output


def test_evaluate_sees_the_whole_test_set_and_needs_no_loss(runs):
    real = torch.cat([own_loops.blobs(False, client).tensors[0] for client in range(2)])
    assert runs["Gan"]["test_median_score"][-1] == pytest.approx(runs["Gan"].model(own_loops.Gan)[1](real).median().item(), abs=1e-6)
    assert np.isnan([runs["Gan"]["train_loss"], runs["Gan"]["test_loss"]]).all()


@pytest.mark.parametrize("name", SETTINGS)
def test_a_fit_with_plain_sgd_matches_the_steps_of_the_engine(runs, name):
    assert_same_parameters(runs[f"Fitting-{name}"], runs[f"Plain-{name}"])
    assert runs[f"Fitting-{name}"]["test_loss"][-1] == pytest.approx(runs[f"Plain-{name}"]["test_loss"][-1], abs=1e-5)


def test_a_second_pass_over_the_loader_is_a_second_epoch(runs):
    assert runs["passes"].hash == runs["Fitting-decay"].hash
    assert list(runs["passes"]["gradients"]) == list(runs["Fitting-decay"]["gradients"])


@pytest.mark.parametrize("name", ["adam", "fedbn"])
def test_the_optimisers_of_pytorch_and_of_the_engine_agree(runs, name):
    assert_same_parameters(runs[f"own-{name}"], runs[name])


def test_weighted_sampling_gives_full_batches_of_the_weighted_class(runs):
    assert_same_parameters(runs["sampler"], runs["weights"])
    norm = runs["sampler"].model(own_loops.Weighted)[0]
    assert norm.num_batches_tracked == ROUNDS * 2
    assert (norm.running_mean / (1 - 0.9 ** (ROUNDS * 2))).tolist() == pytest.approx([0, 0, 3, 0], abs=1)


@pytest.mark.parametrize("name", ["step", "python-step"])
def test_the_loss_is_told_its_round_client_and_step(runs, name):
    slopes = sum(100 * round + 10 * client + number for round in (1, 2, 3) for client in (0, 1) for number in range(3))
    start = create_initial_model(own_loops.Stepping(), runs[name])[1].bias.detach().numpy()
    assert runs[name].parameters["1.bias"] == pytest.approx(start - RATE * slopes / 2, abs=1e-4)


def test_methods_are_called_whatever_their_arguments_are_named(runs):
    assert runs["names"].hash == runs["Fitting-fedavg"].hash
    assert runs["names"]["test_batches"][-1] == 5


def test_a_stored_run_keeps_its_steps_and_has_a_known_fault(tmp_path):
    stored = shutil.copytree(ROOT / "python" / "tests" / "stored" / "c6559b6f" / "own-names", tmp_path / "run")
    code, output = call("verify", stored / "inputs" / "names.py", stored)
    assert "started this run with that fault" in " ".join(output.split()), output
    # With the recorded kernels, the corrected accuracy differs but the model does not. Other kernels compare only the losses.
    assert code == 0 or json.loads((stored / "manifest.json").read_text())["hashes"]["final"] in output, output


def test_a_stored_run_uses_only_the_methods_that_it_has_recorded(plug_in):
    program = plug_in("import starling\nclass Work(starling.Task):\n    def optimizer(self, model, lr): ...\n")
    assert find_methods(program.task("Work", {}), None) == ["optimizer"]
    assert find_methods(program.task("Work", {}), []) == []


def test_what_an_own_loop_would_ignore_is_rejected(home):
    rejected = {
        "fedspeed needs gradients, but Fitting trains with its own fit; use one of fedavg,": experiment("Fitting", algorithm={"name": "fedspeed"}),
        "dfedsam needs gradients, but Gpt trains with its own optimizer": experiment("Gpt", algorithm={"name": "dfedsam"}, **RING),
        "Averaging needs gradients": experiment("Fitting", algorithm={"name": "Averaging"}),
        "algorithm.variant: this value acts between": experiment("Fitting", algorithm={"name": "fedhyper", "variant": "full"}),
        "local.momentum: Fitting trains with its own fit": experiment("Fitting", local={"momentum": 0.9}),
        "evaluation.per_client: this needs loss values": experiment("Gan", evaluation={"per_client": True}),
        "Copying.fit returned another module": experiment("Copying"),
        "sample weights cannot be used, because batch_size: full": experiment("WeightedByMethod", local={"batch_size": "full"}),
        "Starling calls every such method that Fitting defines": experiment("Fitting", {"task_methods": ["none"]}),
        "Helping.fit must take the arguments (self, model, loader, step)": experiment("Helping"),
        "Optimizing.optimizer: its state": experiment("Optimizing", local={"epochs": None, "steps": 1}),
    }
    code, output = call("run", "own_loops.py", *write_all(home, {f"bad{i}": keys for i, keys in enumerate(rejected.values())}), cwd=home)
    assert code == 2 and [message for message in rejected if message not in " ".join(output.split())] == [], output


def test_a_server_and_an_external_client_follow_the_loop_and_its_sampler(folder, runs, serve):  # noqa: F811
    shutil.copy(own_loops.__file__, folder)
    files = write_all(folder, {"hybrid": experiment("Weighted", data={"source": "Weighted", "clients": 1, "external_clients": 1})})
    server = serve("own_loops.py")
    with ThreadPoolExecutor() as pool:
        joined = pool.submit(call, "join", "own_loops.py", "--server", server, "--client-id", 1, "--state", "state")
        code, output = call("run", "own_loops.py", *files, "--server", server, "--quiet")
    assert code == 0 and runs["sampler"].hash in joined.result()[1], output
