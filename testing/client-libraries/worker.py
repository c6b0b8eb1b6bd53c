"""The Python workers of WorkerLeasesIT. WorkerKind.java describes the protocol."""

import asyncio
import sys
import time
from collections.abc import Generator
from contextlib import closing

from driver import PROCEED, report
from mq_client import AsyncClient, Client, Job, Reject

MODE, ADDRESS, QUEUE, CONCURRENCY = sys.argv[1:]


def pauses(job: Job) -> Generator[float, None, None]:
    """Runs a job, and yields the seconds for which the handler is to sleep."""
    text = job.text()
    # A thread cannot be cancelled, so it learns of the time limit from the flag.
    watches = text == "watch" or (text == "hang" and MODE == "blocking")
    report("started", job.offset)
    try:
        if text == "reject":
            raise Reject("malformed")
        if text.isdigit():
            yield int(text)
            return
        while not PROCEED.exists() and not (watches and job.lease_lost):
            yield 0.1
    finally:
        report("ended", job.offset)


def handle(job: Job) -> None:
    for seconds in pauses(job):
        time.sleep(seconds)


async def handle_async(job: Job) -> None:
    with closing(pauses(job)) as steps:
        for seconds in steps:
            try:
                await asyncio.sleep(seconds)
            except asyncio.CancelledError:
                if job.text() != "ignore":
                    raise


async def work_async() -> None:
    async with AsyncClient(ADDRESS) as client:
        await client.worker(QUEUE, QUEUE, handle_async, concurrency=int(CONCURRENCY)).run()


if MODE == "blocking":
    with Client(ADDRESS) as blocking:
        blocking.worker(QUEUE, QUEUE, handle, concurrency=int(CONCURRENCY)).run()
else:
    asyncio.run(work_async())
