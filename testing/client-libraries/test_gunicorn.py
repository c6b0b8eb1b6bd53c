"""Runs web_app.py in gunicorn, against a real node."""

import os
import signal
import socket
import subprocess
import sys
import tempfile
import unittest
import uuid
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from http.client import HTTPConnection

from web_app import client

PATIENCE_SECONDS = 120


class GunicornTest(unittest.TestCase):
    def test_sync_worker_with_a_loop_per_request(self) -> None:
        self.assert_stores(["enqueue", "read", "publish"] * 3)

    def test_forked_workers_with_loops_on_several_threads(self) -> None:
        self.assert_stores(["enqueue", "read", "publish"] * 6, "--preload", "--workers=2", "--threads=4")

    def test_gevent_worker(self) -> None:
        self.assert_stores(["work"] + ["publish"] * 10, "--worker-class=gevent")

    def test_gevent_worker_that_patches_after_the_import(self) -> None:
        self.assert_stores(["work"] + ["publish"] * 10, "--worker-class=gevent", "--preload")

    def assert_stores(self, views: list[str], *arguments: str) -> None:
        topic = f"web-{uuid.uuid4()}"
        client.create_topic(topic)
        texts = [str(len(views) - 1 if view == "work" else index) for index, view in enumerate(views)]
        responses, log = serve([f"/{view}/{topic}/{text}" for view, text in zip(views, texts)], *arguments)

        self.assertEqual(responses, texts, log)
        self.assertNotRegex(log, "mq_client|PollerCompletionQueue")
        self.assertEqual(client.publish(topic, "end").offset, len(set(texts)), log)


def serve(paths: list[str], *arguments: str) -> tuple[list[str], str]:
    """Starts gunicorn, sends all requests at once and stops it. Returns the responses and the log."""
    with socket.create_server(("127.0.0.1", 0)) as listener, tempfile.TemporaryFile("w+") as log:
        def get(path: str) -> str:
            with closing(HTTPConnection("127.0.0.1", listener.getsockname()[1], PATIENCE_SECONDS)) as connection:
                try:
                    connection.request("GET", path)
                    return connection.getresponse().read().decode()
                except OSError as error:
                    return repr(error)

        command = [sys.executable, "-m", "gunicorn", f"--bind=fd://{listener.fileno()}", *arguments, "web_app:app"]
        command += [f"--timeout={PATIENCE_SECONDS}", "--graceful-timeout=60"]
        server = subprocess.Popen(command, pass_fds=[listener.fileno()], stderr=log, start_new_session=True)
        try:
            with ThreadPoolExecutor(len(paths)) as pool:
                responses = list(pool.map(get, paths))
            server.terminate()
            server.wait(PATIENCE_SECONDS)
        finally:
            if server.poll() is None:
                os.killpg(server.pid, signal.SIGKILL)
        log.seek(0)
        return responses, log.read()
