import unittest

from mq_client import _proto as pb
from mq_client._leases import HeldLeases
from mq_client._prefetch import Prefetch

ACK, RELEASE, RENEW = pb.Settlement.ACK, pb.Settlement.RELEASE, pb.Settlement.RENEW


class LeasesTest(unittest.TestCase):
    def setUp(self) -> None:
        self.leases = HeldLeases()
        self.prefetch = Prefetch(self.leases, 1000)
        self.prefetch.grant(2, 0)
        messages = [pb.Message(token="running"), pb.Message(token="waiting")]
        self.prefetch.receive(pb.ReceiveResponse(messages=messages, lease={"seconds": 30}), 0)
        running = self.prefetch.take(0)
        assert running
        self.running = running

    def sent_at(self, now: float) -> dict[str, int]:
        self.leases.queue_due(now)
        return {settlement.token: settlement.action for settlement in self.leases.take_request(now)}

    def test_running_and_prefetched_jobs_are_renewed_once(self) -> None:
        self.assertEqual(self.sent_at(9), {})
        self.assertEqual(self.sent_at(10), {"running": RENEW, "waiting": RENEW})
        self.assertEqual(self.sent_at(11), {})

    def test_refused_renewal_tells_the_handler(self) -> None:
        self.sent_at(10)
        self.leases.on_result(pb.SettleResult(token="running", action=RENEW, failed={"reason": "LEASE_LOST"}))
        self.assertTrue(self.running.job.lease_lost)
        self.assertEqual(self.sent_at(25), {})

    def test_job_with_an_expired_lease_is_not_started(self) -> None:
        self.assertIsNone(self.prefetch.take(30))

    def test_ack_is_repeated_until_it_is_confirmed(self) -> None:
        self.leases.settle(self.running, pb.Settlement(action=ACK))
        self.sent_at(0)
        self.leases.on_result(pb.SettleResult(token="running", action=ACK, failed={"retryable": True}))
        self.assertEqual(self.sent_at(0), {"running": ACK})
        self.leases.on_disconnect()
        self.assertEqual(self.sent_at(0)["running"], ACK)
        self.leases.on_result(pb.SettleResult(token="running", action=ACK))
        self.assertEqual(len(self.leases), 1)

    def test_inherited_lease_is_renewed_every_second(self) -> None:
        self.prefetch.reset()
        self.leases.on_disconnect()
        previous = self.leases.previous_stream(pb.ConsumeReady(stream_id=7))
        self.assertEqual(previous, pb.PreviousStream(stream_id=7, held_tokens=["waiting"]))
        self.assertEqual(self.sent_at(1), {"running": RENEW, "waiting": RELEASE})
        self.leases.on_result(pb.SettleResult(token="running", action=RENEW))
        self.assertEqual(self.sent_at(2), {"running": RENEW})

    def test_prefetch_follows_the_rate_of_the_handlers(self) -> None:
        self.assertIsNone(self.prefetch.grant(0, 0))
        for _ in range(100):
            self.prefetch.count_finished(0)
        self.assertEqual(self.prefetch.grant(0, 0), pb.Credit(messages=49))
        self.assertTrue(self.prefetch.release_surplus(3))
        self.assertEqual(self.prefetch.grant(1, 3), pb.Credit(messages=1, bytes=16 * 1024 * 1024))
        self.assertEqual(self.sent_at(3), {"waiting": RELEASE})
