foreach name : aggregates + ['bv_chat', 'stored']
  contracts += custom_target(name + '.capnp', input: name + '.capnp', kwargs: contract)
endforeach
