"""Public chat rooms with a few messages."""
from dataclasses import replace

from .node import Json, Node

API = "/api/bv/chat"

# By ID: the name, the topic, and the messages with their authors.
ROOMS: dict[str, tuple[str, str, list[tuple[str, Json]]]] = {
    "lobby": ("Lobby", "Say hello", [
        ("bob", {"text": "Welcome! Open this page in a second browser to see messages arrive."}),
        ("ada", {"text": "Messages that you write while offline are sent when you reconnect."}),
        ("bob", {"text": "You can also reply, react, mention someone and attach a picture.", "mentions": ["ada"]})]),
    "tea": ("Tea", "Brewing, tasting and teaware", [
        ("ada", {"text": "How hot should the water be for sencha?"}),
        ("bob", {"text": "About 70 °C, for one minute. 🍵", "replyTo": "sample-1"})]),
    "languages": ("Languages", "Text in any script", [
        ("ada", {"text": "Grüße aus Köln!"}),
        ("bob", {"text": "こんにちは、お茶はいかがですか。"}),
        ("ada", {"text": "مرحبا بكم جميعا"})]),
}


def open_rooms(node: Node) -> int:
    """Returns the number of rooms added. With an API key, the key's user writes all messages."""
    def as_user(user: str) -> Node:
        return replace(node, user=user)

    for user in ("ada", "bob"):
        if not (as_user(user).get(f"{API}/me") or {}).get("name"):
            as_user(user).send("PUT", f"{API}/me/name", {"name": "Shop team" if node.key else user.title()})
    added = 0
    for room_id, (name, topic, messages) in ROOMS.items():
        room = f"{API}/rooms/{room_id}"
        if as_user("ada").send("PUT", room, {"name": name, "topic": topic, "isPublic": True}, unless=["room_exists"]) is None:
            continue
        added += 1
        as_user("bob").send("PUT", f"{room}/membership", {})
        for number, (author, message) in enumerate(messages, 1):
            as_user(author).send("POST", f"{room}/messages", {"messageId": f"sample-{number}", **message})
    return added
