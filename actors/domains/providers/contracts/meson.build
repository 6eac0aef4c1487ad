foreach name : aggregates + ['differences', 'dispute_list', 'errands']
  contracts += custom_target(name + '.capnp', input: name + '.capnp', kwargs: contract)
endforeach
