foreach name : aggregates + ['bv_risk']
  contracts += custom_target(name + '.capnp', input: name + '.capnp', kwargs: contract)
endforeach
