"""The steps that follow Ada's order, each over another protocol."""
import json
from functools import partial
from pathlib import Path

import rabbitmq
from zeep.client import Client
from zeep.transports import Transport
from zeep.wsse.username import UsernameToken

from .clients import Json, User, event_name, run_client, subscribed, usd
from .deployment import AMQP_QUEUE, GATEWAY_USER, KAFKA_TOPIC, Deployment, Partners
from .install import ROOT, modules_of
from .steps import API_CLIENTS, WEBHOOK_CLIENTS
from .terminal import WAIT_S, Failure, check, check_soon, dollars, explain, show, wait_for

ORDER_ID, SKU, QUANTITY = "tour-1", "MUG-1", 2
ORDER, SAGA = f"order/{ORDER_ID}", f"checkout-{ORDER_ID}"
PRICE_MINOR, INITIAL_STOCK = 1250, 500  # of the sample product
TOTAL_MINOR = QUANTITY * PRICE_MINOR
FULFILMENT: list[tuple[str, Json, str]] = [("ship", {"trackingCode": "1Z999"}, "shipped"), ("deliver", {}, "delivered")]  # with their events


def check_out(customer: User, order_id: str) -> None:
    customer.send("POST", "/api/orders", {"orderId": order_id, "payWith": {"token": "tok_approve"}}, key=f"checkout-{order_id}")


def buy(customer: User, order_id: str, sku: str, quantity: int = 1) -> None:
    customer.send("POST", "/api/cart/items", {"sku": sku, "quantity": quantity})
    check_out(customer, order_id)
    check_soon(f"the checkout of {order_id} has completed", lambda: customer.get(f"/api/sagas/checkout-{order_id}").get("status"), "completed")
    wait_for(lambda: customer.get("/api/cart")["lines"], [])  # the next order needs the cart


def captured_at_gateway(shop: Deployment) -> dict[str, int]:
    """Minor units by order ID, according to the gateway."""
    client = Client(f"{shop.gateway.url}?wsdl", wsse=UsernameToken(GATEWAY_USER, shop.gateway.password, use_digest=True),
                    transport=Transport(timeout=WAIT_S, operation_timeout=WAIT_S))
    account = "shop/default/order"
    show(f"zeep: Statement({account!r})")
    payments = client.bind("PaymentGateway", "Soap12").Statement(account).Payment
    for payment in payments:
        show(f"  {payment.Reference}: {dollars(payment.CapturedMinor)} captured")
    return {payment.Reference.removeprefix(account + "/"): payment.CapturedMinor for payment in payments}


def browse(shop: Deployment) -> None:
    explain("Ada, a customer, searches for mugs with graphql-http. The node generates the GraphQL schema from its contracts.")
    query = '{ searchProducts(text: "mug", first: 5) { nodes { sku name price { minor currency } } } }'
    show(query)
    result = json.loads(run_client("node", Path(__file__).with_name("graphql.mjs"), modules_of(API_CLIENTS), f"http://{shop.address}/api/graphql",
                                   query, folder=shop.folder, is_shown=False))
    if result.get("errors"):
        raise Failure(f"the query failed: {result['errors']}")
    products = result["data"]["searchProducts"]["nodes"]
    for product in products:
        show(f"  {product['sku']}  {product['name']}  {dollars(product['price']['minor'])}")
    check(f"{SKU} costs {dollars(PRICE_MINOR)}", [product["price"] for product in products if product["sku"] == SKU], [usd(PRICE_MINOR)])


def order(shop: Deployment) -> None:
    explain("Ada orders two mugs with curl. The checkout is a saga: if a step fails, it compensates the earlier ones.")
    buy(shop.customer, ORDER_ID, SKU, QUANTITY)
    for step in shop.customer.get(f"/api/sagas/{SAGA}")["steps"]:
        show(f"  {step['status']}: {step['name']}")
    placed = shop.customer.get(f"/api/orders/{ORDER_ID}")
    check(f"the order is paid, with {dollars(TOTAL_MINOR)}", (placed["status"], placed["total"]), ("paid", usd(TOTAL_MINOR)))


def stock(shop: Deployment) -> None:
    explain("The warehouse reads the stock with buf, which learns the service by gRPC reflection.")

    def query_stock(is_shown: bool) -> tuple[int, int]:
        state = json.loads(run_client(
            modules_of(API_CLIENTS) / ".bin/buf", "curl", "--protocol", "grpc", "--http2-prior-knowledge", "-H", "X-User-Id: warehouse",
            "-d", json.dumps({"id": SKU}), f"http://{shop.address}/ecommerce.inventory.v1.InventoryService/QueryStock",
            folder=shop.folder, is_shown=is_shown))["state"]
        return int(state.get("sold", 0)), int(state.get("available", 0))  # protobuf's JSON omits zeros and quotes 64-bit numbers

    expected = (QUANTITY, INITIAL_STOCK - QUANTITY)
    wait_for(partial(query_stock, False), expected)
    check(f"{expected[0]} mugs are sold and {expected[1]} are available", query_stock(True), expected)


def pay(shop: Deployment) -> None:
    explain("The saga has authorized and captured the payment at a SOAP gateway. zeep reads the gateway's WSDL and asks for its statement.")
    check("the gateway has captured the order's total", captured_at_gateway(shop), {ORDER_ID: TOTAL_MINOR})
    check("the shop has recorded the capture", shop.customer.get(f"/api/payments/{ORDER_ID}")["status"], "captured")


def follow(shop: Deployment) -> None:
    explain("Ada subscribes to her order with websocket-client, and Mia ships it.")
    with subscribed(shop.customer, ORDER) as subscription:
        for command, body, name in FULFILMENT:
            shop.merchant.send("POST", f"/api/orders/{ORDER_ID}/{command}", body)
            event = subscription.next_event(name)
            show(f"  ada receives {event['eventType']}")
            check(f"the `{name}` event is the one in the log", event["eventId"] in event_ids(shop.customer.history(ORDER)), True)
    check("the order is delivered", shop.customer.get(f"/api/orders/{ORDER_ID}")["status"], "delivered")


def event_ids(events: list[Json], field: str = "eventId") -> list[str]:
    """In the order of their first arrival, because delivery is at least once."""
    return list(dict.fromkeys(event[field] for event in events))


def check_webhooks(shop: Deployment, servers: Partners, expected: list[str]) -> None:
    check_soon("the webhook receiver has them all, in order", lambda: event_ids([request.event for request in servers.receiver.requests], "id"),
               expected)
    lines = [json.dumps({"secret": servers.webhook_secret, "headers": request.headers, "body": request.body})
             for request in servers.receiver.requests]
    # Node 18 has the global `crypto` only with this option.
    verdicts = run_client("node", "--experimental-global-webcrypto", ROOT / WEBHOOK_CLIENTS / "verify.mjs", modules_of(WEBHOOK_CLIENTS),
                          folder=shop.folder, stdin="\n".join(lines), is_shown=False)
    check("the library standardwebhooks accepts every signature", verdicts.split(), ["taken"] * len(lines))


def partners(shop: Deployment) -> None:
    assert shop.partners
    servers: Partners = shop.partners
    history = shop.merchant.history(ORDER)
    expected = event_ids(history)
    explain("Three partners receive the order's events. The node delivers them from its log, so a slow partner delays no order.")
    show(", ".join(map(event_name, history)))
    check_webhooks(shop, servers, expected)
    check_soon(f"kcat reads them from the Kafka topic {KAFKA_TOPIC}, in order",
               lambda: event_ids([json.loads(record["payload"]) for record in servers.kafka.read(KAFKA_TOPIC)]), expected)

    consumed: list[Json] = []

    def consume() -> list[str]:
        messages = rabbitmq.take(servers.rabbit, AMQP_QUEUE, rabbitmq.message_count(servers.rabbit, AMQP_QUEUE))
        consumed.extend(json.loads(body) for _, _, body in messages)
        return event_ids(consumed)

    check_soon(f"pika consumes them from the RabbitMQ queue {AMQP_QUEUE}, in order", consume, expected)
