import asyncio
import unittest
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager, suppress
from typing import Any
from unittest.mock import Mock, patch

from mq_client import AsyncClient, Client, InvalidArgumentError, Job, _proto as pb
from mq_client._handler import Handler, HandlerRunner
from test_consumer import log_server
from test_publishing import FakeConnection


class SlowConnection(FakeConnection):
    async def call(self, method: str, request: Any, response: Any, *_: float) -> Any:
        await asyncio.sleep(0.02)
        return await super().call(method, request, response)


class OutputsTest(unittest.IsolatedAsyncioTestCase):
    def setUp(self) -> None:
        self.server = SlowConnection()
        with patch("mq_client._async_client.Connection", return_value=self.server):
            self.client = Client()
        self.async_client: AsyncClient = self.client._client
        self.committed: list[tuple[int, list[bytes]]] = []
        silence = patch("mq_client._retry.log.warning")
        silence.start()
        self.addCleanup(silence.stop)

    def tearDown(self) -> None:
        with suppress(InvalidArgumentError):
            self.client.flush()

    async def test_job_is_acked_after_its_own_messages_are_stored(self) -> None:
        async def enqueue_async(job: Job) -> None:
            await self.async_client.enqueue("t", job.payload)

        def enqueue(job: Job) -> None:
            self.client.enqueue("t", job.payload)

        async def run(runner: HandlerRunner, payload: bytes) -> tuple[int, bool]:
            settlement = await runner.run(Job(pb.Message(payload=payload)))
            return settlement.action, payload in self.server.stored

        handlers: list[Handler] = [enqueue, enqueue_async]
        for handler in handlers:
            self.server.stored.clear()
            runner = HandlerRunner(handler)
            results = await asyncio.gather(run(runner, b"invalid"), run(runner, b"good"))
            runner.close()
            self.assertEqual(results, [(pb.Settlement.NACK, False), (pb.Settlement.ACK, True)])

    def serve(self, *payloads: bytes) -> None:
        @asynccontextmanager
        async def stream() -> AsyncIterator[Mock]:
            messages: asyncio.Queue[pb.Message] = asyncio.Queue()
            for offset, payload in enumerate(payloads):
                messages.put_nowait(pb.Message(offset=offset, payload=payload))
            yield Mock(read=messages.get)

        async def call(_: str, request: Any, *__: object) -> None:
            self.committed.append((request.offset, list(self.server.stored)))

        self.async_client._connection = log_server(stream, call)

    def test_consumer_commits_after_its_messages_are_stored_and_stops_at_a_failure(self) -> None:
        self.serve(b"good", b"invalid")
        with self.client.consumer("t", "g") as messages, self.assertRaises(InvalidArgumentError):
            self.client.enqueue("t", next(messages).payload)
            messages.commit()
            for message in messages:
                self.client.enqueue("t", message.payload)
        self.assertEqual(self.committed, [(1, [b"good"])])

    async def test_async_consumer_ignores_the_failure_of_another_task(self) -> None:
        self.serve(b"good")
        other = asyncio.create_task(self.async_client.enqueue("t", b"invalid"))
        async with self.async_client.consumer("t", "g") as messages:
            await self.async_client.enqueue("t", (await anext(messages)).payload)
            await other
            await messages.commit()
        self.assertEqual(self.committed, [(1, [b"good"])])

    async def test_async_consumer_waits_for_a_caller_that_reads_in_another_task(self) -> None:
        self.serve(b"good")
        async with self.async_client.consumer("t", "g") as messages:
            message = await asyncio.ensure_future(anext(messages))  # As `wait_for` does before Python 3.12.
            await self.async_client.enqueue("t", message.payload)
            await messages.commit()
        self.assertEqual(self.committed, [(1, [b"good"])])
