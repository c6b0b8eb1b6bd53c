"""Takes a repeating schedule through its life, on the server whose address is the argument."""

import sys
from datetime import timedelta, timezone
from queue import Queue

from mq_client import Client, Job

TOPIC = "python-schedules"

with Client(sys.argv[1]) as mq:
    mq.create_topic(TOPIC)
    declared = mq.declare_schedule(TOPIC, "tick", {"n": 1}, every=1, key="k", headers={"a": "b"}, ttl=3600)
    assert declared.every == timedelta(seconds=1) and declared.cron is None
    jobs: Queue[Job] = Queue()
    mq.worker(TOPIC, TOPIC, jobs.put)
    job = jobs.get(timeout=60)
    assert (job.json(), job.key, job.headers["a"]) == ({"n": 1}, b"k", "b")
    assert job.due_at and not (job.due_at - declared.next_times[0]) % declared.every

    assert mq.pause_schedule(TOPIC, "tick").paused
    described = mq.describe_schedule(TOPIC, "tick")
    assert described.payload == job.payload and described.last_due_at and described.headers["mq.ttl"] == "3600000"
    assert mq.run_schedule(TOPIC, "tick").offset > job.offset
    mq.declare_schedule(TOPIC, "tick", cron="@daily", time_zone=timezone(timedelta(hours=9)), missed="none")
    assert mq.resume_schedule(TOPIC, "tick").next_times[0].hour == 15
    assert [(each.name, each.missed) for each in mq.list_schedules(TOPIC)] == [("tick", "none")]
    assert [mq.delete_schedule(TOPIC, "tick") for _ in range(2)] == [True, False]
