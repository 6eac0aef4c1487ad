# protocols/connector includes these.
foreach name : aggregates + ['bv_connectors']
  contracts += custom_target(name + '.capnp', input: name + '.capnp', kwargs: contract)
endforeach
