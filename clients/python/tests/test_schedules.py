import unittest
from concurrent.futures import ThreadPoolExecutor

import grpc

from mq_client import Client, MqError
from mq_client import _proto as pb


class SchedulesTest(unittest.TestCase):
    def setUp(self) -> None:
        self.runs = 0
        server = grpc.server(ThreadPoolExecutor(1), [grpc.method_handlers_generic_handler("mq.MessageQueueService", {
            "RunSchedule": grpc.unary_unary_rpc_method_handler(self._lose_response),
            "ListSchedules": grpc.unary_unary_rpc_method_handler(self._list_two_pages),
        })])
        self.client = Client(f"127.0.0.1:{server.add_insecure_port('127.0.0.1:0')}")
        server.start()
        self.addCleanup(server.stop, None)
        self.addCleanup(self.client.close)

    def _lose_response(self, _: bytes, context: grpc.ServicerContext) -> None:
        self.runs += 1
        context.abort(grpc.StatusCode.UNAVAILABLE, "connection lost")

    def _list_two_pages(self, request: bytes, context: grpc.ServicerContext) -> bytes:
        context.send_initial_metadata([("mq-client-version", "accepted")])
        token = pb.ListSchedulesRequest.FromString(request).page_token
        page = pb.ListSchedulesResponse(schedules=[{"name": token or "a"}], next_page_token="" if token else "b")
        return bytes(page.SerializeToString())

    def test_run_with_an_unknown_outcome_is_not_repeated(self) -> None:
        with self.assertRaises(MqError) as raised:
            self.client.run_schedule("t", "s")
        self.assertTrue(raised.exception.outcome_unknown)
        self.assertEqual(self.runs, 1)

    def test_list_has_all_pages(self) -> None:
        self.assertEqual([each.name for each in self.client.list_schedules()], ["a", "b"])
