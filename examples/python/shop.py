"""Publishes three orders, and reads them in a consumer group."""

import os
from itertools import islice

import grpc

import mq_pb2 as mq
from mq_pb2_grpc import MessageQueueServiceStub

TOPIC = "python-orders"
GROUP = "python-billing"
ORDERS = 3
TIMEOUT_SECONDS = 30

CHANNEL_OPTIONS = [
    ("grpc.max_receive_message_length", -1),  # by default, a message above 4 MiB fails the call
    ("grpc.keepalive_time_ms", 30_000),  # detects a dead connection
    ("grpc.http2.max_pings_without_data", 0),  # keeps pinging while only the server sends
]


def publish(broker: MessageQueueServiceStub) -> None:
    for number in range(1, ORDERS + 1):
        # Messages with the same key stay in order.
        order = mq.PublishRequest(topic=TOPIC, key=b"customer-7", payload=f"order {number}".encode())
        published: mq.PublishResponse = broker.Publish(order, timeout=TIMEOUT_SECONDS)
        print("published at offset", published.offset)


def consume(broker: MessageQueueServiceStub) -> None:
    subscription = broker.Subscribe(mq.SubscribeRequest(topic=TOPIC, consumer_group=GROUP))
    message: mq.Message
    for message in islice(subscription, ORDERS):
        print("received", message.payload.decode())
        # The group resumes at the committed offset, so commit that of the next message.
        commit = mq.CommitOffsetRequest(
            topic=TOPIC, consumer_group=GROUP, partition=message.partition, offset=message.offset + 1
        )
        broker.CommitOffset(commit, timeout=TIMEOUT_SECONDS)
    subscription.cancel()


def main() -> None:
    with grpc.insecure_channel(os.environ.get("SHOP_BROKER", "localhost:50051"), CHANNEL_OPTIONS) as channel:
        broker = MessageQueueServiceStub(channel)
        broker.CreateTopic(mq.CreateTopicRequest(name=TOPIC, partitions=4), timeout=TIMEOUT_SECONDS)
        publish(broker)
        consume(broker)


if __name__ == "__main__":
    main()
