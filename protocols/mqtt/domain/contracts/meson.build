foreach name : aggregates
  contracts += custom_target(name + '.capnp', input: name + '.capnp', kwargs: contract)
endforeach
