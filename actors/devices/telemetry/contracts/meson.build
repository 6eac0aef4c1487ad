foreach name : aggregates + ['series']
  contracts += custom_target(name + '.capnp', input: name + '.capnp', kwargs: contract)
endforeach
