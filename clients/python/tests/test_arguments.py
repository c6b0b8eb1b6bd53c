import pickle
import unittest
from datetime import date
from typing import Any

import mq_client
from mq_client import Client, MqError, Reject, Retry
from mq_client._credentials import Credentials


class ArgumentsTest(unittest.TestCase):
    def test_bytes_are_the_same_credentials_as_strings(self) -> None:
        cases: Any = [({"token": b"abc"}, "Bearer abc"), ({"user": b"a", "password": b"b"}, "Basic YTpi")]
        for options, header in cases:
            self.assertEqual(Credentials([], options)._header, header)

    def test_password_may_be_an_object_that_defines_its_text(self) -> None:
        class Secret:
            def __str__(self) -> str:
                return "b"

        options: Any = {"user": "a", "password": Secret()}
        self.assertEqual(Credentials([], options)._header, "Basic YTpi")

    def test_invalid_client_option_is_named(self) -> None:
        async def token() -> None:
            pass

        cases: Any = [
            ("token", ["abc"]), ("token", token), ("tls", "ca.pem"), ("tls", {"ca": "ca.pem"}), ("timeout", "5"),
            ("timeout", 0), ("buffer_bytes", float("nan")), ("allow_plaintext_sign_in", "false"),
            ("addresses", None), ("addresses", ("localhost", 1)), ("addresses", "localhost:65536"),
        ]
        for name, value in cases:
            with self.subTest(value), self.assertRaisesRegex((TypeError, ValueError), name):
                Client(**{name: value})

    def test_invalid_argument_is_named(self) -> None:
        client: Any = Client("localhost:1")
        client.close()
        cases: Any = [
            ("JSON", lambda: client.publish("t", {"a": [float("nan")]})),
            ("JSON", lambda: client.publish("t", {"a": {1}})),
            ("payload has the key None", lambda: client.publish("t", {None: 1})),
            (r"payload\['a'\]\[0\] has the key 1", lambda: client.publish("t", {"a": ({"1": 1, 1: 2},)})),
            ("payload", lambda: client.publish("t", ValueError())),
            ("key", lambda: client.publish("t", "", key=1)),
            ("headers", lambda: client.publish("t", "", headers="a")),
            ("repeat", lambda: client.publish("t", "", headers=[("a", "1"), ("a", "2")])),
            ("mq.ttl", lambda: client.publish("t", "", headers={"mq.ttl": "1h"})),
            ("since 1970", lambda: client.publish("t", "", headers={"mq.ttl": "0", "mq.expires": "1800000000"})),
            ("delay", lambda: client.publish("t", "", delay=True)),
            ("priority", lambda: client.publish("t", "", priority=True)),
            ("datetime", lambda: client.publish("t", "", deliver_at=date.max)),
            ("deduplication_id", lambda: client.publish("t", "", deduplication_id=1)),
            ("group", lambda: client.worker("t", None, print)),
            ("auto_commit", lambda: client.consumer("t", "g", auto_commit="false")),
            ("name", lambda: client.create_topic(None)),
            ("mode", lambda: client.create_group("t", "g", mode=None)),
            ("rate_limit", lambda: client.alter_group("g", rate_limit=float("nan"))),
            ("group", lambda: client.alter_group(None)),
            ("group", lambda: client.pause_group(None)),
        ]
        for name, call in cases:
            with self.subTest(name), self.assertRaisesRegex((TypeError, ValueError), name):
                call()

    def test_every_exception_survives_pickling(self) -> None:
        errors: list[Exception] = [Retry("busy", delay=5), Retry(reason="busy", delay=0), Reject("malformed")]
        for exported in vars(mq_client).values():
            if isinstance(exported, type) and issubclass(exported, MqError):
                failure = exported(reason="REASON", message="text", retryable=True)
                failure.metadata, failure.outcome_unknown = {"field": "name"}, True
                errors.append(failure)
        for error in errors:
            copy = pickle.loads(pickle.dumps(error))
            self.assertEqual((type(copy), str(copy), vars(copy)), (type(error), str(error), vars(error)))
