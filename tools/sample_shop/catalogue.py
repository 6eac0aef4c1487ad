"""Gives each product the details that it has never had, and makes the new ones."""
import base64
import subprocess

from .drawings import PICTURES
from .goods import NEW, SAMPLES, Product
from .node import Failure, History, Json, Node, each, eventually

PICTURE_PIXELS = 960
SAMPLE_DATA_PATIENCE_S = 15


def dress(node: Node, with_pictures: bool) -> dict[str, int]:
    """How many pictures it has added, and how many products it has made or added to."""
    # A node is ready before it has put its sample data in.
    histories = each(lambda product: eventually(lambda: begun(node, product), f"there is no {product.sku}: is [node] sample_data on?",
                                                SAMPLE_DATA_PATIENCE_S), SAMPLES)
    histories += each(lambda product: node.history(product.entity), NEW)
    work = [(product, history, lacking(product, history, with_pictures)) for product, history in zip(SAMPLES + NEW, histories)]
    pictures = dict.fromkeys(name for _, _, details in work for name in details.get("pictures", []))
    return {"pictures": sum(each(lambda name: upload(node, name), pictures)), "products": sum(each(lambda one: enter(node, *one), work))}


def begun(node: Node, product: Product) -> History | None:
    history = node.history(product.entity)
    return history if history.version else None


def lacking(product: Product, history: History, with_pictures: bool) -> Json:
    if history.has("removed"):
        return {}
    had = {name for payload in history.payloads for name, value in payload.get("details", {}).items() if value}
    details = product.details | ({"pictures": [product.picture]} if with_pictures else {})
    return {name: value for name, value in details.items() if name not in had}


def upload(node: Node, name: str) -> bool:
    picture = PICTURES[name]
    drawn = subprocess.run(["rsvg-convert", "--width", str(PICTURE_PIXELS)], input=picture.svg().encode(), capture_output=True, check=False)
    if drawn.returncode:
        raise Failure(f"rsvg-convert could not draw {name}: {drawn.stderr.decode().strip()}")
    body = {"content": base64.b64encode(drawn.stdout).decode(), "text": picture.text}
    return bool(node.send("PUT", f"/api/catalog/pictures/{name}", body, version=0))


def enter(node: Node, product: Product, history: History, details: Json) -> bool:
    if not details:
        return False
    command, body = ("update", {}) if history.version else ("create", product.basics)
    return bool(node.send("POST", f"/api/actors/{product.entity}/{command}", body | {"details": details}, version=history.version, unless=["sku_taken"]))
