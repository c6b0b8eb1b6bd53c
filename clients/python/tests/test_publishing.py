import asyncio
import math
import unittest
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from typing import Any
from unittest.mock import AsyncMock, Mock, patch

from mq_client import AsyncClient, InvalidArgumentError, MqError, _proto as pb
from mq_client._retry import retry
from mq_client._writer import BATCHES_BEFORE_PRODUCER_ID


def unknown_outcome() -> MqError:
    error = MqError("OUTCOME_UNKNOWN", "", retryable=True)
    error.outcome_unknown = True
    return error


class FakeConnection:
    timeout = 60.0

    def __init__(self) -> None:
        self.window = 300
        self.partitions = 1
        self.is_sharded = False
        self.requests: list[Any] = []
        self.failures: list[MqError] = []
        self.stored: list[bytes] = []

    async def call(self, method: str, request: Any, response: Any, *_: float) -> Any:
        if method == "DescribeTopic":
            config = {"deduplication_window": {"seconds": self.window}}
            return response(topic={"partitions": [{}] * self.partitions, "effective_config": config})
        self.requests.append(request)
        records = [request] if method == "Publish" else pb.Records.FromString(request.batch.records).records
        payloads = [record.payload for record in records]
        if self.failures:
            raise self.failures.pop()
        if b"invalid" in payloads:
            raise InvalidArgumentError("INVALID_BATCH", "")
        if b"slow" in payloads:
            await asyncio.sleep(0)
        self.stored += payloads
        return response()

    @asynccontextmanager
    async def stream(self, _: str, response: Any) -> AsyncIterator[Mock]:
        shards = range(self.partitions) if self.is_sharded else []
        ready = {"producer_epoch": 1, "partitions": self.partitions, "shards": shards}
        yield Mock(read=AsyncMock(return_value=response(ready=ready)))


class PublishingTest(unittest.IsolatedAsyncioTestCase):
    async def asyncSetUp(self) -> None:
        self.server = FakeConnection()
        with patch("mq_client._async_client.Connection", return_value=self.server):
            self.client = await AsyncClient(buffer_bytes=100_000).__aenter__()

    async def test_key_after_a_pause_uses_added_partitions(self) -> None:
        for self.server.partitions, now in (1, 100), (7, 100.5), (7, 102):
            with patch("mq_client._batcher.monotonic", return_value=now):
                await self.client.publish("t", "job", key="a")
        self.assertEqual([request.partition for request in self.server.requests], [0, 0, 5])

    async def test_first_key_uses_added_partitions_although_the_shards_were_just_checked(self) -> None:
        self.server.is_sharded = True
        with patch("mq_client._shards.monotonic", return_value=100):
            await self.client.publish("t", "job")
            self.server.partitions = 7
            await self.client.publish("t", "job", key="a")
        self.assertEqual([request.partition for request in self.server.requests], [0, 5])

    async def test_enqueue_batches_and_waits_when_the_buffer_is_full(self) -> None:
        for number in range(20):
            await self.client.enqueue("t", bytes(10_000))
            self.assertLess(number - len(self.server.stored), 10)
        self.assertLess(len(self.server.requests), 20)

    async def test_only_a_busy_client_takes_a_producer_id(self) -> None:
        for _ in range(BATCHES_BEFORE_PRODUCER_ID + 2):
            await self.client.publish("t", "job")
        *early, first, second = self.server.requests
        self.assertTrue(all(request.deduplication_id and not request.batch.producer_id for request in early))
        self.assertEqual((second.batch.producer_id, second.batch.base_sequence), (first.batch.producer_id, 1))

    async def test_full_deduplication_memory_falls_back_to_a_producer_id(self) -> None:
        self.server.failures.append(MqError("LIMIT_REACHED", ""))
        await self.client.publish("t", "job")
        self.assertTrue(self.server.requests[1].batch.producer_id)

    async def test_only_a_generated_id_is_dropped_when_the_memory_is_full(self) -> None:
        self.server.failures = [MqError("LIMIT_REACHED", "")] * 2
        with self.assertRaises(MqError):
            await self.client.publish("t", "unique", deduplication_id="1")
        await self.client.publish("t", "scheduled", delay=1)
        self.assertEqual(self.server.stored, [b"scheduled"])

    async def test_producer_id_is_replaced_after_an_unknown_outcome_and_after_its_expiry(self) -> None:
        self.server.window = 1
        self.server.failures = [MqError("PRODUCER_NOT_FOUND", ""), unknown_outcome()]
        with self.assertRaisesRegex(MqError, "OUTCOME_UNKNOWN"):
            await self.client.publish("t", "first")
        await self.client.publish("t", "second")
        self.assertEqual(len({request.batch.producer_id for request in self.server.requests}), 3)

    async def test_invalid_message_fails_alone_and_flush_reports_it_once(self) -> None:
        for text in ("a", "invalid", "b", "c"):
            await self.client.enqueue("t", text)
        with self.assertRaises(InvalidArgumentError), self.assertLogs("mq_client"):
            await self.client.flush()
        await self.client.flush()
        self.assertEqual(self.server.stored, [b"a", b"b", b"c"])

    async def test_key_keeps_its_order_across_single_requests_and_batches(self) -> None:
        await self.client.enqueue("t", "slow", key="k", deduplication_id="1")
        (await self.client.enqueue("t", "cancelled", key="k", deduplication_id="2")).cancel()
        await self.client.publish("t", "last", key="k")
        self.assertEqual(self.server.stored, [b"slow", b"cancelled", b"last"])
        self.assertTrue(all(request.HasField("partition") for request in self.server.requests))

    async def test_attempt_after_an_unknown_outcome_must_end_within_the_window(self) -> None:
        attempt = AsyncMock(side_effect=[unknown_outcome(), "stored"])
        await retry(attempt, math.inf, idempotent_until=1e12)
        attempt.assert_awaited_with(1e12)

    async def test_unknown_outcome_is_not_retried_beyond_the_window(self) -> None:
        with self.assertRaises(MqError):
            await retry(AsyncMock(side_effect=[unknown_outcome(), "stored twice"]), math.inf, idempotent_until=0)

    async def test_outcome_stays_unknown_after_a_later_refusal(self) -> None:
        with self.assertRaises(MqError) as caught:
            await retry(AsyncMock(side_effect=[unknown_outcome(), MqError("PERMISSION_DENIED", "")]), math.inf)
        self.assertTrue(caught.exception.outcome_unknown)
