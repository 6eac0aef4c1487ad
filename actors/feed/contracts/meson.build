foreach name : aggregates + ['bv_feed', 'bv_feed_rows']
  contracts += custom_target(name + '.capnp', input: name + '.capnp', kwargs: contract)
endforeach
