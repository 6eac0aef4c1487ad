foreach name : aggregates + ['browse', 'import_faults', 'listing', 'picture_view']
  contracts += custom_target(name + '.capnp', input: name + '.capnp', kwargs: contract)
endforeach
