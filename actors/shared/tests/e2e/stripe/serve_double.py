"""The double as a process, for tests in other languages. Prints its URL, then answers each line of input with a line of JSON:

    webhook URL      sends events there
    money PAYMENT    [held, taken, refunded]
"""
import json
import sys

import stripe_double as double

if __name__ == "__main__":
    stripe = double.Stripe()
    print(json.dumps({"url": stripe.url, "key": double.KEY, "secret": double.WEBHOOK_SECRET}), flush=True)
    for line in sys.stdin:
        command, argument = line.split()
        if command == "webhook":
            stripe.webhook_url = argument
        print(json.dumps(stripe.money_of(argument) if command == "money" else None), flush=True)
