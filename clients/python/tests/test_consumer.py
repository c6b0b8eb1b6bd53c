import asyncio
import unittest
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager, nullcontext
from typing import Any
from unittest.mock import AsyncMock, Mock, patch

from mq_client import AsyncConsumer, _proto as pb
from mq_client._errors import unavailable


def old_server(subscribe: Any, call: Any) -> Mock:
    """A connection to a server that ignores `decoded`."""
    consume = nullcontext(Mock(read=AsyncMock(return_value=pb.ConsumeResponse())))
    return Mock(stream=lambda method, _: consume if method == "Consume" else subscribe(), call=call, timeout=60)


class ConsumerTest(unittest.IsolatedAsyncioTestCase):
    async def test_second_close_waits_for_the_commit_of_the_first(self) -> None:
        messages: asyncio.Queue[pb.Message] = asyncio.Queue()
        committing = asyncio.Event()
        committed: list[int] = []

        @asynccontextmanager
        async def stream(*_: object) -> AsyncIterator[Mock]:
            yield Mock(read=messages.get)

        async def call(_: str, request: Any, *__: object) -> None:
            committing.set()
            await asyncio.sleep(0)
            committed.append(request.offset)

        consumer = AsyncConsumer(old_server(stream, call), "t", "g")
        for offset in range(2):
            messages.put_nowait(pb.Message(offset=offset))
            await anext(consumer)
        first = asyncio.create_task(consumer.close())
        await committing.wait()
        await consumer.close()
        self.assertEqual(committed, [1])
        await first

    async def test_processed_messages_are_committed_before_a_reconnect(self) -> None:
        call = AsyncMock()

        @asynccontextmanager
        async def stream(*_: object) -> AsyncIterator[Mock]:
            messages = [pb.Message(offset=call.await_count)]

            async def read() -> pb.Message:
                if not messages:
                    while consumer._buffer:
                        await asyncio.sleep(0)
                    raise unavailable("the stream has ended")
                return messages.pop()

            yield Mock(read=read)

        with patch("mq_client._retry.Reconnects.pause_or_raise"):
            async with AsyncConsumer(old_server(stream, call), "t", "g") as consumer:
                for offset in range(2):
                    self.assertEqual((await anext(consumer)).offset, offset)
                    for _ in range(20):  # The stream ends while the message is being processed.
                        await asyncio.sleep(0)
