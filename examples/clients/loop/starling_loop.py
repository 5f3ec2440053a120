"""Take part in FedAvg from your own training loop. This file needs grpcio, protobuf, NumPy, PyYAML and federation_pb2.py."""

from __future__ import annotations

import hashlib
import math
import os
import queue
import sys
import time
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Callable, Iterator
from urllib.parse import urlsplit

import federation_pb2 as wire
import grpc
import numpy as np
import yaml

CHUNK_BYTES = 1 << 16
HEARTBEAT_SECONDS = 5
RETRIED = {"UNAVAILABLE", "DEADLINE_EXCEEDED", "RESOURCE_EXHAUSTED", "INTERNAL", "CANCELLED", "UNKNOWN"}


@dataclass
class Round:
    """Train from `parameters`, and assign the result to them. `number` starts at 1, and `config` is the experiment."""

    number: int
    parameters: dict[str, Any]
    config: dict[str, Any]


def rounds(
    server: str, client: int, samples: int, token: str = "", experiment: str = "", retry_seconds: float = 300,
    evaluate: Callable[[dict[str, Any]], dict[str, float]] | None = None, test_samples: int = 0,
) -> Iterator[Round]:
    """
    Yield each round of an experiment, by default the only one that is waiting. `samples` is the size of the site's training set.
    `evaluate` gets the global parameters after each evaluated round, and returns the mean of each metric over `test_samples` samples.

    Raises ValueError for an unsupported experiment or wrong tensors, ConnectionError if the server rejects the client or stays away
    for `retry_seconds`, and RuntimeError if the experiment does not complete.
    """
    if evaluate and test_samples < 1:
        raise ValueError("evaluate needs test_samples, the size of the site's test set")
    hello = wire.Hello(protocol=1, client=client, experiment=experiment, wants_tensors=True, wants_final_model=True)
    site = _Site(hello, samples, evaluate, test_samples)
    headers = [("authorization", f"Bearer {token.strip()}")] if token else []
    reported = None
    while not site.is_finished:
        site.outbox = queue.Queue()
        try:
            with _open_channel(server) as channel:
                join = channel.stream_stream("/starling.v1.Federation/Join", wire.ClientMessage.SerializeToString, wire.ServerMessage.FromString)
                for message in join(_generate_requests(hello, site.outbox), metadata=headers):
                    yield from site.handle_message(message)
                    site.last_contact = time.monotonic()
            if not site.is_finished:
                raise ConnectionError(f"{server} closed the stream before the experiment ended; check the address and any proxy")
        except grpc.RpcError as error:
            is_early = error.code().name == "NOT_FOUND" and not hello.experiment
            if not (is_early or error.code().name in RETRIED) or time.monotonic() - site.last_contact > retry_seconds:
                raise ConnectionError(f"{server}: {error.details()}") from None
            if error.details() != reported:
                print(f"{server}: {error.details()} (retrying)", file=sys.stderr)
            reported = error.details()
            time.sleep(1)
        finally:
            site.outbox.put(None)


def _open_channel(server: str) -> Any:
    url = urlsplit(server)
    # Pings detect a server that has gone without closing the connection.
    options = [("grpc.max_receive_message_length", 1 << 26), ("grpc.keepalive_time_ms", 30_000)]
    if url.scheme == "http":
        return grpc.insecure_channel(url.netloc, options)
    if url.scheme != "https":
        raise ValueError(f"{server} is not a server's address; give one such as https://starling.example:5080")
    authority = Path(os.environ["SSL_CERT_FILE"]).read_bytes() if os.environ.get("SSL_CERT_FILE") else None
    return grpc.secure_channel(url.netloc, grpc.ssl_channel_credentials(authority), options)


# gRPC reads this on its own thread, so the heartbeats continue during training. They start after Ready.
def _generate_requests(hello: Any, outbox: queue.Queue[Any]) -> Iterator[Any]:
    yield wire.ClientMessage(hello=hello)
    message = outbox.get()
    while message is not None:
        yield message
        try:
            message = outbox.get(timeout=HEARTBEAT_SECONDS)
        except queue.Empty:
            message = wire.ClientMessage(heartbeat=wire.Heartbeat())


class _Site:
    """The state that outlives a connection."""

    def __init__(self, hello: Any, samples: int, evaluate: Any, test_samples: int) -> None:
        self.hello = hello
        self.samples = samples
        self.evaluate = evaluate
        self.test_samples = test_samples
        self.outbox: queue.Queue[Any] = queue.Queue()
        self.last_contact = time.monotonic()
        self.is_finished = False
        self.order: Any = None
        self.trained: tuple[int, bytes] | None = None

    def handle_message(self, message: Any) -> Iterator[Round]:
        kind = message.WhichOneof("content")
        if kind == "welcome":
            self.accept_experiment(message.welcome)
        elif kind == "order":
            self.begin_download(message.order.message, message.order)
            self.send(want=wire.Want(sha256=self.download.sha256))
        elif kind == "final_model":
            self.begin_download(message.final_model.file, order=None)
        elif kind == "chunk" and self.add_chunk(message.chunk):
            if self.order is None:
                self.save_model()
            elif self.order.kind == wire.Order.KIND_EVALUATE:
                self.send_evaluation()
            else:
                yield from self.answer_order()
        elif kind == "want" and self.trained and message.want.sha256 == self.upload.sha256:
            for offset in range(message.want.offset, len(self.update), CHUNK_BYTES):
                self.send(chunk=wire.Chunk(sha256=self.upload.sha256, offset=offset, data=self.update[offset:offset + CHUNK_BYTES]))
        elif kind == "excluded":
            is_evaluation = self.order is not None and self.order.kind == wire.Order.KIND_EVALUATE
            print(f"{'The evaluation was rejected' if is_evaluation else 'Dropped from a round'}: {message.excluded.reason}", file=sys.stderr)
        elif kind == "finished":
            if message.finished.state != "complete":
                raise RuntimeError(f"The experiment ended as {message.finished.state}. {message.finished.reason}")
            self.is_finished = True

    def send(self, **content: Any) -> None:
        self.outbox.put(wire.ClientMessage(**content))

    def accept_experiment(self, welcome: Any) -> None:
        self.hello.experiment = welcome.experiment
        self.config = yaml.safe_load(welcome.configuration)
        self.shapes = {tensor.name: tuple(tensor.shape) for tensor in welcome.tensors}
        is_compressed = any(side["kind"] != "none" for side in self.config["compression"].values())
        if self.config["algorithm"]["name"] != "fedavg" or is_compressed or self.config["local"].get("privacy"):
            raise ValueError(f"{welcome.experiment}: this client supports only fedavg, without compression or local.privacy; use starling.join")
        if not self.shapes:
            raise ValueError("The server does not name the model's tensors; update it")
        evaluates = self.evaluate is not None and welcome.supports_evaluation
        self.send(ready=wire.Ready(samples=self.samples, evaluates=evaluates, kernel_signature="own training loop"))

    def begin_download(self, blob: Any, order: Any) -> None:
        self.download = blob
        self.order = order
        self.received = bytearray()

    def add_chunk(self, chunk: Any) -> bool:
        """Return whether the chunk completes the download. Chunks for an earlier order are ignored."""
        if chunk.sha256 != self.download.sha256 or chunk.offset != len(self.received):
            return False
        self.received += chunk.data
        if len(self.received) < self.download.length:
            return False
        if hashlib.sha256(self.received).digest() != self.download.sha256:
            raise ConnectionError("A download does not match its hash; check the proxies between this site and the server")
        return True

    def answer_order(self) -> Iterator[Round]:
        # A repeated order gets the same update, so that the user's optimiser takes no extra steps.
        if self.trained != (self.order.round, self.download.sha256):
            start = np.frombuffer(self.received, "<f4")
            given = self.split_vector(start.copy())
            work = Round(self.order.round, given, self.config)
            yield work
            change = self.join_tensors(work.parameters) - start
            if work.parameters is given and not change.any():
                raise ValueError("round.parameters is unchanged; assign the trained tensors to it")
            self.update: bytes = change.tobytes()
            self.upload: Any = wire.Blob(sha256=hashlib.sha256(self.update).digest(), length=len(self.update))
            self.trained = (self.order.round, self.download.sha256)
        if np.isfinite(np.frombuffer(self.update, "<f4")).all():
            self.send(reply=wire.Reply(order=self.order.number, message=self.upload))
        else:
            self.send(failure=wire.Failure(order=self.order.number, reason="A parameter is not finite.", diverged=True))

    def send_evaluation(self) -> None:
        values = self.evaluate(self.split_vector(np.frombuffer(self.received, "<f4").copy()))
        if reason := self.check_metrics(values):
            print(f"Round {self.order.round} has no metrics of this site: {reason}", file=sys.stderr)
            self.send(failure=wire.Failure(order=self.order.number, reason=reason))
            return
        metrics = [wire.SiteMetric(name=name, value=float(value)) for name, value in values.items()]
        self.send(reply=wire.Reply(order=self.order.number, evaluation=wire.SiteEvaluation(samples=self.test_samples, metrics=metrics)))

    @staticmethod
    def check_metrics(values: Any) -> str | None:
        """Returns what is wrong with the result of `evaluate`, or None."""
        if not hasattr(values, "items"):
            return f"evaluate returned a {type(values).__name__}; return a dict of numbers, such as {{'accuracy': 0.9}}."
        for name, value in values.items():
            try:
                number = float(value)
            except (TypeError, ValueError, RuntimeError):
                return f"evaluate returned a {type(value).__name__} for {name}; each metric must be a single number."
            if not math.isfinite(number) or (name == "accuracy" and not 0 <= number <= 1):
                return f"evaluate returned {name} = {number}; a metric must be finite, and accuracy a fraction from 0 to 1."
        return None

    def split_vector(self, vector: Any) -> dict[str, Any]:
        ends = np.cumsum([math.prod(shape) for shape in self.shapes.values()])
        return {name: part.reshape(self.shapes[name]) for name, part in zip(self.shapes, np.split(vector, ends[:-1]))}

    def join_tensors(self, tensors: dict[str, Any]) -> Any:
        shapes = {name: tuple(np.shape(tensor)) for name, tensor in tensors.items()}
        for name in [*self.shapes, *shapes]:
            if shapes.get(name) != self.shapes.get(name):
                found, expected = shapes.get(name, "missing"), self.shapes.get(name, "missing")
                raise ValueError(f"round.parameters: {name} is {found} here, but {expected} in the experiment; use the same model")
        return np.concatenate([np.asarray(tensors[name], "<f4").ravel() for name in self.shapes])

    def save_model(self) -> None:
        name = Path(f"{self.hello.experiment}-{self.hello.client}.safetensors").name
        Path(f"{name}.tmp").write_bytes(self.received)
        os.replace(f"{name}.tmp", name)
        print(f"The final model is in {name}", file=sys.stderr)
