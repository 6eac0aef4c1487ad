foreach name : aggregates + ['bv_experiments']
  contracts += custom_target(name + '.capnp', input: name + '.capnp', kwargs: contract)
endforeach
