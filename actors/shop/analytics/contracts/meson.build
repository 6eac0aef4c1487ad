contracts += custom_target('bv_analytics.capnp', input: 'bv_analytics.capnp', kwargs: contract)
