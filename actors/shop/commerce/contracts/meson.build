# Values that they share, queries, and what sagas begin with.
foreach name : aggregates + ['address', 'bill', 'checkout', 'desk', 'line', 'means', 'offers', 'orders_by_customer',
                              'payments_by_customer', 'product_search', 'shop_settings', 'stock_view']
  contracts += custom_target(name + '.capnp', input: name + '.capnp', kwargs: contract)
endforeach
