"""Stripe's double for a browser test. Prints its URL. Each input line fails the newest refund and prints that event's webhook."""
import json
import sys

import stripe_double as double

stripe = double.Stripe()
print(json.dumps({"url": stripe.url, "key": double.KEY, "secret": double.WEBHOOK_SECRET}), flush=True)
for _ in sys.stdin:
    refund = stripe.account.all("refund")[-1]
    stripe.account.fail_refund(refund)
    body, headers = double.signed(double.event_about("refund.failed", refund))
    print(json.dumps({"body": body.decode(), "headers": headers}), flush=True)
