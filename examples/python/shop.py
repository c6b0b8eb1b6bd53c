"""Publishes three orders, and processes them with a queue worker."""

import os
import threading

from mq_client import Client, Job

TOPIC = "python-orders"
ORDERS = 3

all_billed = threading.Event()


def bill(job: Job) -> None:
    """Returning acks the job. After an exception, mq delivers it again."""
    number = job.json()["number"]
    print("received order", number)
    if number == ORDERS:
        all_billed.set()


def main() -> None:
    with Client(os.environ.get("SHOP_BROKER", "localhost:50051")) as client:
        client.create_topic(TOPIC, partitions=4)
        for number in range(1, ORDERS + 1):
            # Jobs with the same key run one at a time, in order.
            published = client.publish(TOPIC, {"number": number}, key="customer-7")
            print("published at offset", published.offset)

        client.worker(TOPIC, "python-billing", bill, concurrency=10)
        all_billed.wait()


if __name__ == "__main__":
    main()
