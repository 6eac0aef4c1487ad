foreach name : aggregates + ['barcode_view', 'movement', 'statement']
  contracts += custom_target(name + '.capnp', input: name + '.capnp', kwargs: contract)
endforeach
