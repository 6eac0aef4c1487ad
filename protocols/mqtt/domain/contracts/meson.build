foreach name : aggregates + ['clients']
  contracts += custom_target(name + '.capnp', input: name + '.capnp', kwargs: contract)
endforeach
