contracts += custom_target('bv_recommendations.capnp', input: 'bv_recommendations.capnp', kwargs: contract)
