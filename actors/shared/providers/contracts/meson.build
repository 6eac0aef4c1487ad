foreach name : aggregates + ['differences', 'dispute_list', 'errands', 'failed_refunds', 'movements']
  contracts += custom_target(name + '.capnp', input: name + '.capnp', kwargs: contract)
endforeach
