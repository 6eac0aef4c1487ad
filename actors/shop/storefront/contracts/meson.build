foreach name : aggregates + ['bv_storefront_view']
  contracts += custom_target(name + '.capnp', input: name + '.capnp', kwargs: contract)
endforeach
