"""starling.run and starling.study on a server."""

import pytest
from conftest import DIGITS, call
from test_clients import serve  # noqa: F401

import starling

KEYS = {**DIGITS, "model": {"kind": "linear"}}


def test_a_run_and_a_study_execute_on_the_server_with_its_token(folder, serve):  # noqa: F811
    _, output = call("token", "create", "--role", "admin", "--data", "served")
    [token] = [line for line in output.splitlines() if len(line.split()) == 1]
    (folder / "token").write_text(token)
    server = serve()

    seen = []
    run = starling.run(KEYS, server=server, token_file=folder / "token", on_round=seen.append)
    study = starling.study({"arm": {}}, seeds=1, server=[server, server], token_file="token", on_round=seen.append, **KEYS)

    [of_study] = study.runs["arm"]
    assert run.hash == of_study.hash == starling.run(KEYS).hash
    assert [values["test_loss"] for values in seen] == 2 * list(run["test_loss"])
    _, listed = call("list", "--json", "--server", server, "--token-file", "token")
    assert run.path.name in listed and of_study.path.name in listed


def test_a_token_without_a_server_is_rejected():
    with pytest.raises(ValueError, match="only with a server"):
        starling.run(KEYS, token_file="token")
