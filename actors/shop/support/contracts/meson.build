foreach name : aggregates + ['bv_support_view']
  contracts += custom_target(name + '.capnp', input: name + '.capnp', kwargs: contract)
endforeach
