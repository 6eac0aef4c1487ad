foreach name : aggregates + ['bv_models']
  contracts += custom_target(name + '.capnp', input: name + '.capnp', kwargs: contract)
endforeach
