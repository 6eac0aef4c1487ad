foreach name : aggregates + ['bv_fraud_view']
  contracts += custom_target(name + '.capnp', input: name + '.capnp', kwargs: contract)
endforeach
