import asyncio
import subprocess
import sys
import textwrap
import unittest
from unittest.mock import AsyncMock

from mq_client import Job, _proto as pb
from mq_client._handler import HandlerRunner

PRELUDE = f"""
import asyncio, os, signal, sys, threading
from unittest.mock import patch
sys.path = {sys.path!r}
from mq_client import Client, _credentials, _nodes, _signals
from test_publishing import FakeConnection
server = FakeConnection()
with patch("mq_client._async_client.Connection", return_value=server):
    client = Client()
"""


class ProcessTest(unittest.TestCase):
    def assert_prints(self, expected: str, program: str) -> None:
        command = [sys.executable, "-u", "-c", PRELUDE + textwrap.dedent(program)]
        result = subprocess.run(command, capture_output=True, text=True, timeout=120)
        self.assertIn(expected, result.stdout, result.stderr)

    def test_unused_client_works_after_a_fork(self) -> None:
        self.assert_prints("Published", 'os.wait() if os.fork() else print(client.publish("t", "job"))')

    def test_child_of_a_connected_process_gets_an_error(self) -> None:
        self.assert_prints("does not survive fork", """
            sys.stderr = sys.stdout
            with patch.object(_nodes.Nodes, "_open"), patch.object(_nodes, "_is_ready"):
                asyncio.run(_nodes.Nodes(["node"], None, 5).pick())
                os.wait() if os.fork() else asyncio.run(_nodes.Nodes(["node"], None, 5).pick())
        """)

    def test_child_of_a_running_worker_can_be_terminated(self) -> None:
        self.assert_prints("True", """
            with _signals.stop_on_signal(print):
                print(os.WIFSIGNALED(os.wait()[1])) if os.fork() else signal.raise_signal(signal.SIGTERM)
        """)

    def test_exit_waits_for_enqueued_messages(self) -> None:
        self.assert_prints("Published", """
            for number in range(1000):
                last = client.enqueue("t", "slow", key="k", deduplication_id=str(number))
            last.add_done_callback(lambda _: print(last.result()))
        """)

    def test_signal_handler_can_flush_at_every_line_of_a_submit(self) -> None:
        self.assert_prints("Published", """
            def interrupt(frame, *_):
                if frame.f_code.co_name == "submit":
                    client.flush()
                    return interrupt
            sys.settrace(interrupt)
            print(client.publish("t", "job"))
        """)

    def test_token_function_outlives_the_main_thread(self) -> None:
        self.assert_prints("Bearer abc", """
            metadata = _credentials.Credentials([], {"token": lambda: "abc"}).metadata(60)
            threading.Thread(target=lambda: print(threading.main_thread().join(), asyncio.run(metadata))).start()
        """)

    def test_handler_that_exits_or_has_an_unprintable_error_is_nacked(self) -> None:
        class Unprintable(Exception):
            def __str__(self) -> str:
                raise TypeError

        for error in (SystemExit(1), Unprintable()):
            with self.assertLogs("mq_client"):
                settlement = asyncio.run(HandlerRunner(AsyncMock(side_effect=error)).run(Job(pb.Message())))
            self.assertEqual(settlement.action, pb.Settlement.NACK)

    def test_generator_is_not_acked(self) -> None:
        def handler(job: Job) -> object:
            yield job

        with self.assertLogs():
            settlement = asyncio.run(HandlerRunner(lambda job: handler(job)).run(Job(pb.Message())))
        self.assertIn("generator", settlement.reason)
