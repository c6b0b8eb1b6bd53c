"""Tests the shop against an embedded broker."""

import unittest
from datetime import timedelta

import shop
from mq_client import Client
from mq_client.testing import EmbeddedBroker


class ShopTest(unittest.TestCase):
    broker: EmbeddedBroker

    @classmethod
    def setUpClass(cls) -> None:
        cls.broker = EmbeddedBroker()
        cls.addClassCleanup(cls.broker.close)

    def setUp(self) -> None:
        self.broker.reset()
        shop.all_billed.clear()
        self.client = Client(self.broker.address)
        self.addCleanup(self.client.close)
        self.client.create_topic(shop.TOPIC, partitions=1)

    def test_delayed_order_is_billed_after_an_hour(self) -> None:
        self.client.worker(shop.TOPIC, "billing", shop.bill)
        self.client.publish(shop.TOPIC, {"number": shop.ORDERS}, delay=timedelta(hours=1))

        self.broker.advance(timedelta(hours=1))

        self.assertTrue(shop.all_billed.wait(60))

    def test_order_survives_a_restart_of_the_broker(self) -> None:
        self.assertEqual(self.client.publish(shop.TOPIC, {"number": shop.ORDERS}).offset, 0)

        self.broker.restart()

        self.client.worker(shop.TOPIC, "billing", shop.bill)
        self.assertTrue(shop.all_billed.wait(60))
