import asyncio
import sys
import unittest
from unittest.mock import Mock, patch

from mq_client import AsyncClient, InvalidArgumentError
from mq_client._loop_thread import LoopThread
from test_publishing import FakeConnection


class LoopsTest(unittest.TestCase):
    def setUp(self) -> None:
        self.server = FakeConnection()
        with patch("mq_client._async_client.Connection", return_value=self.server):
            self.client = AsyncClient(buffer_bytes=3000)

    def test_messages_and_failures_outlive_the_loop_that_enqueued_them(self) -> None:
        with self.assertLogs("mq_client"), self.assertRaises(InvalidArgumentError):
            for text in ("a", "invalid", "b", "c"):
                asyncio.run(self.client.enqueue("t", text))
            asyncio.run(self.client.flush())
        self.assertEqual(self.server.stored, [b"a", b"b", b"c"])

    def test_futures_are_done_after_a_flush(self) -> None:
        async def request() -> bool:
            futures = [await self.client.enqueue("t", "slow") for _ in range(20)]
            await self.client.flush()
            return all(future.done() for future in futures)

        self.assertTrue(asyncio.run(request(), debug=True))

    def test_client_that_was_entered_on_an_ended_loop_raises(self) -> None:
        asyncio.run(self.client.__aenter__())
        with self.assertRaisesRegex(RuntimeError, "without `async with`"):
            asyncio.run(self.client.enqueue("t", "job"))

    def test_eventlet_is_refused(self) -> None:
        with patch.dict(sys.modules, {"eventlet.patcher": Mock()}), self.assertRaisesRegex(RuntimeError, "eventlet"):
            LoopThread(0)
