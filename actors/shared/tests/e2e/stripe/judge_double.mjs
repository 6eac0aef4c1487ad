// Stripe's own client at the double: node judge_double.mjs NODE_MODULES PORT KEY WEBHOOK_SECRET SIGNATURE BODY
import assert from 'node:assert/strict';
import { createRequire } from 'node:module';
import { resolve } from 'node:path';

const [modules, port, key, secret, signature, body] = process.argv.slice(2);
const Stripe = createRequire(resolve(modules, 'here'))('stripe');
const stripe = new Stripe(key, { host: '127.0.0.1', port, protocol: 'http', telemetry: false, maxNetworkRetries: 0 });

const wish = { amount: 2500, currency: 'usd', capture_method: 'manual', payment_method_types: ['card'], metadata: { bv_id: 'a b&c' } };
const { id, metadata } = await stripe.paymentIntents.create(wish, { idempotencyKey: 'one' });
assert.deepEqual(metadata, wish.metadata);
assert.equal((await stripe.paymentIntents.create(wish, { idempotencyKey: 'one' })).id, id);
await assert.rejects(stripe.paymentIntents.create({ ...wish, amount: 99 }, { idempotencyKey: 'one' }), { type: 'StripeIdempotencyError' });
await assert.rejects(stripe.paymentIntents.confirm(id, { payment_method: 'pm_card_chargeDeclined' }), { type: 'StripeCardError', code: 'card_declined' });
await stripe.paymentIntents.confirm(id, { payment_method: 'pm_card_visa', error_on_requires_action: true });
await stripe.paymentIntents.capture(id, { amount_to_capture: 2000 });
for (let count = 0; count < 5; ++count) await stripe.refunds.create({ payment_intent: id, amount: 100 });
assert.equal((await stripe.refunds.list({ payment_intent: id, limit: 2 }).autoPagingToArray({ limit: 100 })).length, 5);
const listed = await stripe.paymentIntents.list({ created: { gte: 1 }, expand: ['data.latest_charge'] });
assert.equal(listed.data[0].latest_charge.amount_refunded, 500);
const page = await stripe.checkout.sessions.create({
  mode: 'payment', success_url: 'https://shop.example/thanks', expires_at: Math.floor(Date.now() / 1000) + 3600, payment_intent_data: { capture_method: 'manual' },
  line_items: [{ quantity: 2, price_data: { currency: 'usd', unit_amount: 1250, product_data: { name: 'Order' } } }],
});
assert.deepEqual([page.status, page.amount_total], ['open', 2500]);
assert.equal((await stripe.checkout.sessions.expire(page.id)).status, 'expired');
assert.equal(stripe.webhooks.constructEvent(body, signature, secret).type, 'charge.dispute.created');
