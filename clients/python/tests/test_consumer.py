import asyncio
import unittest
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from typing import Any
from unittest.mock import Mock

from mq_client import AsyncConsumer, _proto as pb


class ConsumerTest(unittest.IsolatedAsyncioTestCase):
    async def test_second_close_waits_for_the_commit_of_the_first(self) -> None:
        messages: asyncio.Queue[pb.Message] = asyncio.Queue()
        committing = asyncio.Event()
        committed: list[int] = []

        @asynccontextmanager
        async def stream(*_: object) -> AsyncIterator[Mock]:
            yield Mock(read=messages.get)

        async def call(_: str, request: Any, __: object) -> None:
            committing.set()
            await asyncio.sleep(0)
            committed.append(request.offset)

        consumer = AsyncConsumer(Mock(stream=stream, call=call), "t", "g")
        for offset in range(2):
            messages.put_nowait(pb.Message(offset=offset))
            await anext(consumer)
        first = asyncio.create_task(consumer.close())
        await committing.wait()
        await consumer.close()
        self.assertEqual(committed, [1])
        await first
