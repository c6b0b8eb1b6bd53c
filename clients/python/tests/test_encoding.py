import pickle
import random
import unittest
from datetime import datetime, timedelta
from typing import Any

from mq_client import AsyncClient, NotFoundError, _proto as pb
from mq_client._hashes import crc32c, murmur2
from mq_client._outgoing import Outgoing, encode_batch


class EncodingTest(unittest.TestCase):
    def test_murmur2_matches_kafka(self) -> None:
        vectors = {b"21": -973932308, b"abc": 479470107, b"foobar": -790332482, b"a-little-bit-long-string": -985981536}
        for key, expected in vectors.items():
            self.assertEqual(murmur2(key), expected % 2**32)

    def test_folded_crc_equals_the_bitwise_one_at_every_length(self) -> None:
        self.assertEqual(crc32c(b"123456789"), 0xE3069283)
        data, state = random.Random(1).randbytes(1100), 0xFFFFFFFF
        for length, byte in enumerate(data):
            self.assertEqual(crc32c(data[:length]), state ^ 0xFFFFFFFF)
            state ^= byte
            for _ in range(8):
                state = (state >> 1) ^ (0x82F63B78 * (state & 1))

    def test_expiry_at_the_end_of_time_is_accepted(self) -> None:
        self.assertTrue(Outgoing("t", "", headers={"mq.expires": str(2**63 - 1)}).expires)

    def test_protobuf_reads_the_records(self) -> None:
        batch = encode_batch([Outgoing("t", b"x" * 20_000), Outgoing("t", ["é"], key="", ttl=timedelta(seconds=2))])
        self.assertEqual(list(pb.Records.FromString(batch.records).records), [
            pb.Record(payload=b"x" * 20_000), pb.Record(payload='["é"]'.encode(), key=b"", headers={"mq.ttl": "2000"}),
        ])
        self.assertEqual(batch.leader_epoch, 0)

    def test_invalid_publish_options_are_refused(self) -> None:
        cases: list[dict[str, Any]] = [
            {"priority": 10}, {"ttl": 0}, {"delay": -1}, {"delay": 1, "deliver_at": datetime.now()}, {"key": 7},
            {"headers": {"n": 1}}, {"deduplication_id": ""}, {"dealy": 1},
        ]
        for options in cases:
            with self.subTest(options), self.assertRaises((TypeError, ValueError)):
                Outgoing("t", "job", **options)

    def test_invalid_client_options_are_refused(self) -> None:
        cases: list[dict[str, Any]] = [
            {"addresses": "localhost"}, {"addresses": "mq.invalid:1", "token": "secret"}, {"user": "ann"},
            {"token": "secret\n"}, {"keepalive": 1}, {"ssl": True},
        ]
        for options in cases:
            with self.subTest(options), self.assertRaises((TypeError, ValueError)):
                AsyncClient(**options)

    def test_error_can_cross_processes(self) -> None:
        self.assertEqual(str(pickle.loads(pickle.dumps(NotFoundError("REASON", "text")))), "REASON: text")
