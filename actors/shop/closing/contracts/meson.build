foreach name : aggregates + ['bv_closing']
  contracts += custom_target(name + '.capnp', input: name + '.capnp', kwargs: contract)
endforeach
