#!/usr/bin/python3
"""Joins a Starling experiment as an external client. The training data stays on this machine."""

import argparse
import asyncio
import ipaddress
import itertools
import math
import os
import sys
import time
from pathlib import Path
from typing import List, Optional, Tuple
from urllib.parse import SplitResult, urlsplit

import grpc

from blobs import ProtocolError
from member import Member
from session import Session
from states import FOLLOWING

COMPLETE, FAILED, BAD_INPUT, DIVERGED, REFUSED, INTERRUPTED = 0, 1, 2, 3, 4, 130
FIRST_PAUSE, LONGEST_PAUSE = 0.2, 10.0  # seconds between connection attempts

# Reconnecting does not help after these status codes.
FINAL = {
    grpc.StatusCode.UNAUTHENTICATED, grpc.StatusCode.PERMISSION_DENIED, grpc.StatusCode.NOT_FOUND, grpc.StatusCode.FAILED_PRECONDITION,
    grpc.StatusCode.INVALID_ARGUMENT, grpc.StatusCode.ABORTED, grpc.StatusCode.UNIMPLEMENTED,
}


def main():
    arguments = parse_arguments()
    try:
        check_arguments(arguments)
        if arguments.follow:
            return asyncio.run(follow(arguments))
        return asyncio.run(take_part(arguments, Member(arguments.experiment, arguments)))[0]
    except (ValueError, KeyError, OSError) as error:
        report(f"error: {error}")
        return BAD_INPUT
    except KeyboardInterrupt:
        return INTERRUPTED


def parse_arguments():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument(
        "--server", default="http://127.0.0.1:5080", metavar="URL",
        help="address of the server, or several addresses of one cluster separated by commas (default: %(default)s)")
    parser.add_argument("--ca", metavar="FILE", help="PEM file with the certificates to trust for https (default: gRPC's root certificates)")
    parser.add_argument("--token-file", metavar="FILE", help="file that contains this client's token (default: $STARLING_TOKEN)")
    parser.add_argument("--experiment", default="", metavar="ID", help="experiment to join (default: the only one that is waiting for clients)")
    parser.add_argument("--client-id", type=int, required=True, metavar="N", help="ID of this client in the experiment")
    parser.add_argument("--data", required=True, metavar="FILE", help="training data: an .npz file with X and y, or a .csv file with a header row")
    parser.add_argument("--test-data", metavar="FILE", help="test data; the server receives its size and the model's loss and accuracy on it")
    parser.add_argument("--label", metavar="COLUMN", help="label column of a .csv file (default: that of the experiment, or label)")
    parser.add_argument("--follow", action="store_true", help="join all experiments in turn; this trusts every administrator of the server")
    parser.add_argument("--share-errors", action="store_true", help="send the text of exceptions to the server, although it may quote samples")
    parser.add_argument("--state", required=True, metavar="DIR", help="directory that stores the client state between rounds")
    parser.add_argument("--secure", type=int, metavar="N", help="require secure aggregation over at least N clients (3 to 151)")
    parser.add_argument(
        "--retry-seconds", type=float, metavar="S", help="how long to wait for server and experiment (default: 300; with --follow, no limit)")
    arguments = parser.parse_args()
    if arguments.retry_seconds is None:
        arguments.retry_seconds = math.inf if arguments.follow else 300
    return arguments


def check_arguments(arguments: argparse.Namespace) -> None:
    if arguments.secure is not None and not (3 <= arguments.secure <= 151 and Member.can_mask):
        raise ValueError("--secure must be an integer from 3 to 151, and it requires the cryptography package")
    if arguments.follow and (arguments.secure or arguments.experiment):
        raise ValueError("--follow cannot be combined with --secure or --experiment")
    for path in filter(None, (arguments.data, arguments.test_data)):
        open(path, "rb").close()


async def follow(arguments: argparse.Namespace) -> int:
    """Takes part in one experiment after another. Returns the exit code."""
    suffix = f"-{arguments.client_id}"
    # An experiment may have ended while this client was down, and its final model is still to be fetched.
    interrupted = [mark.parent.name[:-len(suffix)] for mark in Path(arguments.state).glob(f"*{suffix}/{FOLLOWING}")]
    skipped: List[str] = []
    while True:
        member = Member(interrupted.pop() if interrupted else "", arguments, skipped)
        try:
            code, status = await take_part(arguments, member)
        except ValueError as error:
            report(f"error: {error}")
            code, status = BAD_INPUT, grpc.StatusCode.FAILED_PRECONDITION
        member.close()
        if status == grpc.StatusCode.NOT_FOUND and not member.experiment:
            return REFUSED if skipped else COMPLETE
        if not member.experiment or status not in (grpc.StatusCode.OK, grpc.StatusCode.NOT_FOUND, grpc.StatusCode.FAILED_PRECONDITION):
            return code
        Path(arguments.state, Path(member.experiment + suffix).name, FOLLOWING).unlink(missing_ok=True)
        if status != grpc.StatusCode.OK:
            report(f"skipping {member.experiment} until this client is restarted")
            skipped.append(member.experiment)


async def take_part(arguments: argparse.Namespace, member: Member) -> Tuple[int, grpc.StatusCode]:
    """Joins one experiment and reconnects after a lost connection, until it ends. Returns the exit code and the last stream's status."""
    servers = [parse_server(text.strip()) for text in arguments.server.split(",")]
    away, pause, has_joined, failures = time.monotonic(), FIRST_PAUSE, False, 0
    for server in itertools.cycle(servers):
        async with open_channel(server, arguments.ca) as channel:
            session = Session(channel, member, metadata_of(arguments), report)
            try:
                return exit_code(await session.run()), grpc.StatusCode.OK
            except grpc.aio.AioRpcError as error:
                has_joined |= session.has_joined
                is_left = time.monotonic() - away < arguments.retry_seconds
                # The experiment may not have been submitted yet, and a proxy responds with "not found" while its server is down.
                is_early = error.code() == grpc.StatusCode.NOT_FOUND and not member.experiment and is_left
                is_away = error.code() == grpc.StatusCode.UNIMPLEMENTED and (has_joined or failures < len(servers) - 1)
                if error.code() in FINAL and not is_early and not is_away:
                    report(f"rejected: {error.details()}")
                    return REFUSED, error.code()
                why = error.details()
            except asyncio.TimeoutError:
                why = "no message from the server for three heartbeat intervals"
            except ProtocolError as error:
                why = str(error)
        if session.has_joined:
            away = time.monotonic()
        if session.has_succeeded:
            pause, failures = FIRST_PAUSE, 0
        # Every server is tried once before the client pauses or gives up.
        failures += 1
        has_tried_all = failures % len(servers) == 0
        if has_tried_all and time.monotonic() - away > arguments.retry_seconds:
            report(f"{arguments.server} is unreachable: {why}")
            return REFUSED, grpc.StatusCode.UNAVAILABLE
        report(f"not connected ({why}); reconnecting")
        if has_tried_all:
            await asyncio.sleep(pause)
            pause = min(2 * pause, LONGEST_PAUSE)


def parse_server(text: str) -> SplitResult:
    url = urlsplit(text)
    if url.scheme not in ("http", "https"):
        raise ValueError(f"--server: {text} must begin with http:// or https://")
    return url


def open_channel(url: SplitResult, ca_file: Optional[str]) -> grpc.aio.Channel:
    # Connect directly to a server on this machine, even if http_proxy is set.
    options = (("grpc.enable_http_proxy", 0),) if is_loopback(url.hostname) else ()
    if url.scheme == "http":
        return grpc.aio.insecure_channel(url.netloc, options)
    authorities = read(ca_file) if ca_file else None
    return grpc.aio.secure_channel(url.netloc, grpc.ssl_channel_credentials(authorities), options)


def is_loopback(host):
    try:
        return host == "localhost" or ipaddress.ip_address(host or "").is_loopback
    except ValueError:
        return False


def metadata_of(arguments):
    token = read(arguments.token_file).decode().strip() if arguments.token_file else os.environ.get("STARLING_TOKEN")
    return (("authorization", f"Bearer {token}"),) if token else ()


def read(path):
    with open(path, "rb") as file:
        return file.read()


def exit_code(finished):
    if finished.state == "complete":
        print(f"The experiment is complete; final hash {finished.final_hash}")
        return COMPLETE
    report(f"the experiment has ended: {finished.state}. {finished.reason}")
    return DIVERGED if finished.state == "diverged" else FAILED


def report(text):
    print(text, file=sys.stderr, flush=True)


if __name__ == "__main__":
    sys.exit(main())
