foreach name : aggregates + ['fleet']
  contracts += custom_target(name + '.capnp', input: name + '.capnp', kwargs: contract)
endforeach
