# protocols/webhook includes these.
foreach name : aggregates + ['endpoints']
  contracts += custom_target(name + '.capnp', input: name + '.capnp', kwargs: contract)
endforeach
