"""The steps in the order in which they run, and what each one needs."""
from dataclasses import dataclass

# Folders whose package-lock.json names the clients.
API_CLIENTS, WEBHOOK_CLIENTS = "tests/protocols/http/typed", "tests/trade/webhooks"


@dataclass(frozen=True)
class Step:
    title: str
    after: str | None = None  # an earlier step whose result it uses
    npm_project: str | None = None
    needs_brokers: bool = False
    needs_cluster: bool = False


STEPS = {
    "browse": Step("Browse the catalogue by GraphQL", npm_project=API_CLIENTS),
    "order": Step("Order by REST"),
    "stock": Step("Check the stock by gRPC", after="order", npm_project=API_CLIENTS),
    "pay": Step("Find the payment at the SOAP gateway", after="order"),
    "follow": Step("Follow the order's status by WebSocket", after="order"),
    "partners": Step("Notify partners by webhook, Kafka and RabbitMQ", after="follow", npm_project=WEBHOOK_CLIENTS, needs_brokers=True),
    "sensor": Step("Correct the stock from an MQTT sensor"),
    "support": Step("Chat with support", after="order"),
    "sale": Step("See a flash sale in the feed"),
    "barcode": Step("Pay by barcode"),
    "close": Step("Close the day", after="order"),
    "failover": Step("Kill a node", after="order", needs_cluster=True),
    "regions": Step("Switch regions", after="order", needs_cluster=True),
    "replay": Step("Replay the order's saga in the simulator", after="order"),
    "repl": Step("Inspect the replay in the REPL", after="replay"),
}


def with_prerequisites(names: list[str]) -> list[str]:
    chosen = set(names)
    for name, step in reversed(STEPS.items()):
        if name in chosen and step.after:
            chosen.add(step.after)
    return [name for name in STEPS if name in chosen]
