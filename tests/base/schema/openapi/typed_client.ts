// A program against the types that openapi-typescript makes of the description. It must compile as it stands: no "possibly undefined" for what
// every answer has, and nothing demanded in a request that may be left out.
import type { components, paths } from './api.js'

type Schemas = components['schemas']

export function units(cart: Schemas['commerce.cart.State']): number {
  return cart.lines.reduce((sum, line) => sum + line.quantity, 0)
}

export function names(page: paths['/api/catalog/products']['get']['responses']['200']['content']['application/json']): string[] {
  return page.items.map((product) => `${product.name}: ${product.price.minor} ${product.price.currency}`)
}

export function statuses(page: Schemas['commerce.orders_by_customer.OrderPage']): string[] {
  return page.items.map((order) => order.status.toUpperCase())
}

export const add: Schemas['commerce.cart.AddItem'] = { sku: 'MUG-1', quantity: 1 }
export const product: Schemas['commerce.product.Create'] = { sku: 'MUG-1', name: 'Mug', category: 'Kitchen', price: { minor: 1200, currency: 'USD' } }
export const unset: Schemas['commerce.product.Create'] = { ...product, description: null, initialStock: null }
export const cleared: Schemas['commerce.product.Update'] = { description: null }
// @ts-expect-error a name can't be taken away
export const nameless: Schemas['commerce.product.Update'] = { name: null }
// @ts-expect-error null is no way to say "all that is left"
export const everything: Schemas['commerce.payment.MakeRefund'] = { amount: null }

/** What a refund is called by is in its receipt. */
export function refund(answer: paths['/api/payments/{id}/refunds']['post']['responses']['201']['content']['application/json']): string {
  return 'refundId' in answer ? answer.refundId : answer.id
}
