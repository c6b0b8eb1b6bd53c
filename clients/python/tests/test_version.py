import unittest
from concurrent.futures import ThreadPoolExecutor

import grpc

from mq_client import Client, ConflictError, __version__


class OldServerTest(unittest.TestCase):
    def setUp(self) -> None:
        self.versions: list[str] = []
        server = grpc.server(ThreadPoolExecutor(2), [grpc.method_handlers_generic_handler("mq.MessageQueueService", {
            "AlterConsumerGroup": grpc.unary_unary_rpc_method_handler(self._respond),
            "Consume": grpc.stream_stream_rpc_method_handler(lambda _, context: iter([self._respond(b"", context)])),
        })])
        self.client = Client(f"127.0.0.1:{server.add_insecure_port('127.0.0.1:0')}")
        server.start()
        self.addCleanup(server.stop, None)
        self.addCleanup(self.client.close)

    def _respond(self, _: bytes, context: grpc.ServicerContext) -> bytes:
        self.versions.append(dict(context.invocation_metadata())["mq-client-version"])
        return b""

    def test_call_fails_with_both_versions_and_is_not_repeated(self) -> None:
        with self.assertRaisesRegex(ConflictError, f"needs mq {__version__} or newer.*runs 0.6.0 or older") as raised:
            self.client.alter_group("g", lease=5)
        self.assertTrue(raised.exception.outcome_unknown)
        self.assertEqual(self.versions, [__version__])

    def test_stream_fails_and_is_not_reopened(self) -> None:
        with self.assertRaisesRegex(ConflictError, "runs 0.6.0 or older"), self.client.consumer("t", "g") as messages:
            next(messages)
        self.assertEqual(self.versions, [__version__])
