import unittest

from mq_client._pauses import Pauses


class PausesTest(unittest.TestCase):
    def test_responses_date_from_the_pause_until_the_worker_has_caught_up(self) -> None:
        pauses = Pauses(0)
        for now in (10, 10.25, 10.5, 10.75, 11):
            self.assertEqual(pauses.on_response(now), 0)
            pauses.tick(now)
        self.assertEqual(pauses.on_response(11), 11)
