# protocols/notifications includes these.
foreach name : aggregates + ['letter_parts', 'outbox']
  contracts += custom_target(name + '.capnp', input: name + '.capnp', kwargs: contract)
endforeach
