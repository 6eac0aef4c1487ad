"""A feed with a few authors, comments and a promotion. The sample user ada follows the authors."""
from dataclasses import replace
from datetime import datetime, timedelta, timezone

from .node import Node

FEED = "/api/bv/feed"
PROMOTION_LASTS = timedelta(days=30)
AUTHORS = {
    "kitchen": ("Kitchen team", "Mugs, pots and what to do with them.", [
        "Green tea turns bitter in boiling water. Let the kettle stand for five minutes first.",
        "Warm the pot before you fill it, and the second cup is still hot.",
        "新茶が届きました。The first tea of the year has arrived. 🍵"]),
    "garden": ("Garden team", "Notes from the beds behind the warehouse.", [
        "Water in the morning: the leaves dry before night, and the slugs stay away.",
        "Die ersten Tomaten sind reif. The first tomatoes are ripe.",
        "Mint takes over any bed. Keep it in a pot."]),
    "workshop": ("Workshop", "We repair what we sell.", [
        "A loose handle needs a drop of glue, not a new tool.",
        "Oil wooden boards once a month, and never put them in the dishwasher."]),
}
COMMENTS = [("garden", "kitchen", "sample-1", "The same goes for fresh mint."), ("ada", "kitchen", "sample-1", "That explains my last pot."),
            ("workshop", "garden", "sample-2", "Save some for us.")]
LIKES = [("ada", "kitchen", "sample-1"), ("garden", "kitchen", "sample-1"), ("kitchen", "garden", "sample-3")]


def join(user: Node, name: str, bio: str) -> bool:
    """False if the user has a profile already."""
    if (user.get(f"{FEED}/me") or {}).get("name"):
        return False
    return bool(user.send("PUT", f"{FEED}/me", {"name": name, "bio": bio}))


def fill(staff: Node) -> int:
    """Returns the number of new posts. Users other than staff are added only in auth mode dev."""
    if not join(staff, "Example Goods", "News from the shop."):
        return 0
    until = (datetime.now(timezone.utc) + PROMOTION_LASTS).isoformat(timespec="seconds")
    staff.send("POST", f"{FEED}/me/promotions", {"text": "The coupon WELCOME takes 10 % off your first order.", "link": "/shop", "until": until})
    staff.send("POST", f"{FEED}/me/posts", {"text": "Welcome to the feed. Follow people to see their posts here."})
    return 2 + (0 if staff.key else add_users(staff))


def add_users(node: Node) -> int:
    users = {name: replace(node, user=name) for name in (*AUTHORS, "ada")}
    join(users["ada"], "Ada", "")
    for author, (name, bio, _) in AUTHORS.items():
        join(users[author], name, bio)
    posts = sorted((number, author, text) for author, (_, _, texts) in AUTHORS.items() for number, text in enumerate(texts, 1))
    for number, author, text in posts:
        users[author].send("POST", f"{FEED}/me/posts", {"postId": f"sample-{number}", "text": text})
    for name, user in users.items():
        user.send("POST", f"{FEED}/me/follows", {"users": [other for other in (*AUTHORS, node.user) if other != name]})
    for name, author, post_id, text in COMMENTS:
        users[name].send("POST", f"{FEED}/users/{author}/posts/{post_id}/comments", {"text": text})
    for name, author, post_id in LIKES:
        users[name].send("PUT", f"{FEED}/me/likes/{author}/{post_id}", {})
    return len(posts)
