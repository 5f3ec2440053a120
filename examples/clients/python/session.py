"""One connection to the server. It exchanges the messages that docs/reference/wire-format.md specifies."""

import asyncio
import contextlib
import time

import grpc

import federation_pb2 as wire
from blobs import Download, ProtocolError, Refused, Upload
from member import NotFinite
from training import Stopped, Work

PROTOCOL = 1
METHOD = "/starling.v1.Federation/Join"


class Session:
    """Takes part in the experiment on behalf of a Member until the stream ends.

    One task reads and handles messages, another writes them, and a thread does the training. `has_joined` is true once the server has
    welcomed the client, and `has_succeeded` once it has accepted one of the client's updates.
    """

    def __init__(self, channel, member, metadata, report):
        join = channel.stream_stream(METHOD, wire.ClientMessage.SerializeToString, wire.ServerMessage.FromString)
        self._call = join(metadata=metadata)
        self._member, self._report = member, report
        self._outgoing = asyncio.Queue()  # iterables of messages: a single message, or the chunks of a blob
        self._heartbeat = 10.0  # seconds; the default until the server sends its interval
        self._order = self._upload = self._work = self._working = None
        self._final_model = None
        self.has_joined = self.has_succeeded = False

    async def run(self):
        """Returns how the experiment ended. Raises AioRpcError or TimeoutError if the connection ends first."""
        writing = asyncio.create_task(self._write())
        self._send(hello=wire.Hello(
            protocol=PROTOCOL, experiment=self._member.experiment, client=self._member.client, secure_sums=int(self._member.can_mask),
            follow=self._member.options.follow, skipped=self._member.skipped, wants_final_model=True, sends_statistics=True, sends_counts=True))
        try:
            while True:
                message = await asyncio.wait_for(self._call.read(), 3 * self._heartbeat)
                if message is grpc.aio.EOF:
                    raise ProtocolError("the server closed the stream before the experiment ended")
                kind = message.WhichOneof("content")
                if kind == "finished":
                    if self._final_model:
                        self._report(f"final model: {self._member.save_model(self._final_model.content())}")
                    if message.finished.no_model_reason:
                        self._report(f"note: there is no final model, because {message.finished.no_model_reason}")
                    return message.finished
                if answer := getattr(self, f"_take_{kind}", None):
                    await answer(getattr(message, kind))
        finally:
            await self._give_up()
            writing.cancel()
            self._call.cancel()
            await asyncio.gather(writing, return_exceptions=True)  # the reader has already reported any error

    def _send(self, **content):
        self._outgoing.put_nowait([wire.ClientMessage(**content)])

    async def _write(self):
        while True:
            try:
                messages = await asyncio.wait_for(self._outgoing.get(), self._heartbeat / 2)
            except asyncio.TimeoutError:
                messages = [self._sign_of_life()]
            for message in messages:
                await self._call.write(message)

    def _sign_of_life(self):
        if self._work and not self._working.done():
            return wire.ClientMessage(progress=wire.Progress(order=self._order.number, steps=self._work.steps))
        return wire.ClientMessage(heartbeat=wire.Heartbeat())

    async def _take_welcome(self, welcome):
        if welcome.experiment in self._member.skipped:
            raise ProtocolError("the server runs an earlier version, which offers a skipped experiment again")
        try:
            self._member.enter(welcome, self._report)
        except ValueError as error:
            if welcome.supports_declining:
                await self._decline(error)
            raise
        if self._member.options.test_data and not welcome.supports_evaluation:
            self._report("note: the server runs an earlier version, which does not ask clients to evaluate")
        self._heartbeat = min(max(welcome.heartbeat_seconds, 1), 3600)
        self.has_joined = True
        self._report(f"joined {welcome.experiment} as client {welcome.client} of {welcome.clients}")
        self._send(ready=self._member.ready)

    async def _decline(self, error: ValueError) -> None:
        self._send(declined=wire.Declined(reason=getattr(error, "reason_for_server", "REASON_UNSPECIFIED")))
        # Leaving before the server has ended the stream could lose the message.
        with contextlib.suppress(asyncio.TimeoutError):
            await asyncio.wait_for(self._call.code(), self._heartbeat)

    async def _take_note(self, note: str) -> None:
        self._report(f"note: {note}")

    async def _take_final_model(self, model: wire.FinalModel) -> None:
        self._final_model = Download(model.file)

    async def _take_order(self, order):
        await self._give_up()
        self._order, self._upload = order, None
        if self._member.secure and self._member.secure.is_phase(order):
            if order.message.length:
                await self._fetch(order.message)
            else:
                self._begin(b"")
        elif order.kind == wire.Order.KIND_EVALUATE and order.message.length == self._member.message_bytes:
            await self._fetch(order.message)
        elif order.kind != wire.Order.KIND_LOCAL or order.delta:
            self._fail("this client supports only local training on the full model")
        elif kept := self._member.kept_for(order):
            self._reply(kept)
        elif not self._member.has_state_for(order):
            self._fail(f"the client has lost its state of round {order.state_round}", lost_state=True)
        elif order.message.length != self._member.message_bytes:
            self._fail(f"the server declared a broadcast of {order.message.length} bytes instead of {self._member.message_bytes}")
        else:
            await self._fetch(order.message)

    async def _fetch(self, blob):
        if not self._member.download or not self._member.download.is_of(blob):
            self._member.download = Download(blob)
        self._send(want=self._member.download.want())
        self._begin_if_complete()

    async def _take_chunk(self, chunk):
        download = self._member.download
        if self._final_model:
            self._final_model.append(chunk)
        elif download and chunk.sha256 == download.sha256:  # other chunks belong to an earlier request
            download.append(chunk)
            self._begin_if_complete()

    def _begin_if_complete(self):
        if self._member.download.is_complete:
            self._begin(self._member.download.content())

    def _begin(self, message):
        self._work = Work()
        self._working = asyncio.create_task(self._do(self._order, message, self._work))

    async def _do(self, order, message, work):
        try:
            if order.kind == wire.Order.KIND_EVALUATE:
                self._send(reply=wire.Reply(order=order.number, evaluation=await asyncio.to_thread(self._member.evaluate, message)))
                return
            started = time.monotonic()
            kept = await asyncio.to_thread(self._member.do, order, message, work)
            if not work.is_stopped:
                self._reply(kept, time.monotonic() - started)
        except Stopped:
            pass
        except Refused as refusal:
            self._fail(str(refusal), unopened=refusal.unopened)
        except Exception as error:  # report every error, so that the server does not wait until the deadline
            reason = f"{type(error).__name__}: {error}"
            if self._member.secure:  # the error text could reveal information about the update
                self._report(reason)
                reason = "the client could not complete its work; see the client's own output for the reason"
            elif not (self._member.options.share_errors or isinstance(error, NotFinite)):  # the error text could quote samples
                self._report(reason)
                reason = f"{type(error).__name__}; see the client's own output for the message"
            self._fail(reason, diverged=isinstance(error, NotFinite) and not self._member.secure)

    async def _give_up(self):
        if self._work:
            self._work.is_stopped = True
            await self._working
            self._work = None

    def _reply(self, kept, seconds: float = 0) -> None:
        self._upload = Upload(kept.message)
        self._send(reply=wire.Reply(order=self._order.number, message=self._upload.blob, steps=kept.steps, compute_seconds=seconds))

    def _fail(self, reason, **details):
        self._report(f"round {self._order.round}: {reason}")
        self._send(failure=wire.Failure(order=self._order.number, reason=reason[:1000], **details))

    async def _take_want(self, want):
        if self._upload and want.sha256 == self._upload.blob.sha256:
            self._outgoing.put_nowait(self._chunks(self._upload, want.offset))

    def _chunks(self, upload, offset):
        for chunk in upload.chunks(offset):
            if upload is not self._upload:  # a new request has arrived
                return
            yield wire.ClientMessage(chunk=chunk)

    async def _take_accepted(self, accepted):
        self.has_succeeded = True
        if self._order and accepted.order == self._order.number:
            what = "evaluation" if self._order.kind == wire.Order.KIND_EVALUATE else "update"
            self._report(f"round {self._order.round}: the {what} was accepted")

    async def _take_excluded(self, excluded):
        if self._order and excluded.order == self._order.number:
            self._report(f"round {self._order.round}: dropped from the round: {excluded.reason}")
            await self._give_up()
