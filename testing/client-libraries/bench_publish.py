"""Publishes for a given time in one way, and prints the messages per second. bench.mjs runs it."""

import asyncio
import sys
from time import monotonic

import grpc

from mq_client import AsyncClient, Client
from mq_client._proto import PublishRequest, PublishResponse

PAYLOAD = b"x" * 100


def blocking(address: str, topic: str, end: float) -> int:
    count = 0
    with Client(address) as client:
        while monotonic() < end:
            client.enqueue(topic, PAYLOAD)
            count += 1
    return count


async def with_asyncio(address: str, topic: str, end: float) -> int:
    count = 0
    async with AsyncClient(address) as client:
        while monotonic() < end:
            await client.enqueue(topic, PAYLOAD)
            count += 1
    return count


def stub(channel: grpc.Channel) -> grpc.UnaryUnaryMultiCallable:
    return channel.unary_unary(
        "/mq.MessageQueueService/Publish", PublishRequest.SerializeToString, PublishResponse.FromString
    )


def serial_stub(address: str, topic: str, end: float) -> int:
    count = 0
    with grpc.insecure_channel(address) as channel:
        publish = stub(channel)
        while monotonic() < end:
            publish(PublishRequest(topic=topic, payload=PAYLOAD))
            count += 1
    return count


async def concurrent_stub(address: str, topic: str, end: float, calls: int) -> int:
    async def repeat(publish: grpc.UnaryUnaryMultiCallable) -> int:
        count = 0
        while monotonic() < end:
            await publish(PublishRequest(topic=topic, payload=PAYLOAD))
            count += 1
        return count

    async with grpc.aio.insecure_channel(address) as channel:
        return sum(await asyncio.gather(*(repeat(stub(channel)) for _ in range(calls))))


def main(way: str, address: str, topic: str, millis: str) -> None:
    start = monotonic()
    end = start + int(millis) / 1000
    if way == "blocking":
        count = blocking(address, topic, end)
    elif way == "asyncio":
        count = asyncio.run(with_asyncio(address, topic, end))
    elif way == "stub-1":
        count = serial_stub(address, topic, end)
    else:
        count = asyncio.run(concurrent_stub(address, topic, end, int(way.removeprefix("stub-"))))
    print(count / (monotonic() - start))


if __name__ == "__main__":
    main(*sys.argv[1:])
