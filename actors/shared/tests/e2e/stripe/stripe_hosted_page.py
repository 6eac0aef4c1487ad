"""The double's payment page: a card form and a 3-D Secure challenge, for a browser."""
from html import escape
from typing import Any

from stripe_account import Form

HEAD = '<!doctype html><html lang="en"><title>Test double</title><link rel="icon" href="data:,">'
CARD_FORM = '<form method="post"><label>Card number <input name="card" required></label> <button>Pay</button></form>'
CHALLENGE_FORM = ('<form method="post"><button name="challenge" value="pass">Complete</button> '
                  '<button name="challenge" value="fail">Fail</button></form>')


def serve(handler: Any, session_id: str, form: Form) -> None:
    stripe = handler.server
    with stripe.lock:
        session = stripe.account.find("checkout.session", session_id)
        was_open = session["status"] == "open"
        if "card" in form:
            stripe.account.enter_card(session, form["card"].replace(" ", ""))
        if "challenge" in form:
            stripe.account.answer_challenge(session, form["challenge"] == "pass")
        session, challenged = dict(session), stripe.account.is_challenged(session)
    if was_open and session["status"] == "complete":
        stripe.send_event("checkout.session.completed", session)
        return handler.send(303, "", location=session["success_url"])
    if session["status"] != "open":
        content = f"<h1>This page is {session['status']}</h1>"
    elif challenged:
        content = f"<h1>3-D Secure</h1>{CHALLENGE_FORM}"
    else:
        refusal = '<p role="alert">The payment failed. Try again.</p>' if form else ""
        content = (f"<h1>Pay {session['amount_total']} {session['currency']}</h1>{refusal}{CARD_FORM}"
                   f'<a href="{escape(session["cancel_url"] or "")}">Back</a>')
    handler.send(200, f"{HEAD}<main>{content}</main></html>", "text/html")
