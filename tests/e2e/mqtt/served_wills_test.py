"""A will to a telemetry topic becomes a point, in order with the device's own messages."""
import unittest

from broker_case import BrokerCase
from bv_node import eventually, hosting
from mqtt_client import Client
from mqtt_packets import V311, Will


class served_wills_test(BrokerCase):
    def setUp(self) -> None:
        self.start_own_node(**hosting("devices"), BV_INGESTION_PROFILES="tasmota")

    def plug(self) -> Client:
        client = self.client("plug", V311, will=Will("tele/plug/LWT", b"Offline"))
        client.publish("tele/plug/LWT", "Online", retain=True)
        return client

    def expect_online(self, values: list[int]) -> None:
        def stored() -> list[float]:
            response = self.node.request("GET", "/api/bv/telemetry/devices/plug/points?series=online")
            return [point["value"] for point in response.json["items"]] if response.ok else []

        eventually(f"the series has {len(values)} points", lambda: len(stored()) >= len(values))
        self.assertEqual(stored(), values)

    def test_a_lost_connection_and_a_takeover_each_store_one_point(self) -> None:
        self.plug().close()
        self.expect_online([1, 0])
        self.plug()
        self.plug()
        self.expect_online([1, 0, 1, 0, 1])

    def test_takeovers_in_quick_succession_lose_no_point(self) -> None:
        for _ in range(40):
            self.plug()
        self.expect_online([1] + [0, 1] * 39)

    def test_the_will_is_stored_after_a_restart_although_no_client_returns(self) -> None:
        self.plug()
        self.node.kill()
        self.node.start()
        self.expect_online([1, 0])


if __name__ == "__main__":
    unittest.main()
