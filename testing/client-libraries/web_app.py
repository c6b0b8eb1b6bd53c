"""A Flask application whose clients are created at import. $MQ_OPTIONS has a driver's options."""

import asyncio
import json
import os
import queue
from typing import Any

from flask import Flask

from mq_client import AsyncClient, Client, Tls

given = json.loads(os.environ["MQ_OPTIONS"])
options: Any = {name: given[name] for name in ("user", "password") if name in given}
options.update(tls="ca" in given and Tls(ca=given["ca"]), timeout=given["timeout"] / 1000)
client, async_client = Client(given["addresses"], **options), AsyncClient(given["addresses"], **options)


def publish(topic: str, text: str) -> str:
    client.publish(topic, text)
    assert asyncio._get_running_loop() is None, "Django's ORM would refuse to work"
    return text


async def enqueue(topic: str, text: str) -> str:
    await async_client.create_topic(topic)
    await async_client.enqueue(topic, text)
    return text


async def read(topic: str, text: str) -> str:
    await async_client.publish(topic, text)
    async with async_client.consumer(topic, f"{topic}-{text}") as messages:
        return await anext(message.text() async for message in messages if message.text() == text)


def work(topic: str, text: str) -> str:
    """Blocks until another request has published the text."""
    texts: queue.Queue[str] = queue.Queue()
    worker = client.worker(topic, topic, lambda job: texts.put(job.text()), concurrency=2)
    while texts.get() != text:
        pass
    worker.stop()
    worker.wait()
    return text


app = Flask(__name__)
for view in (publish, enqueue, read, work):
    app.add_url_rule(f"/{view.__name__}/<topic>/<text>", view_func=view)
