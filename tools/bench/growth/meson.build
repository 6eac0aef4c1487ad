ballast_contract = custom_target('ballast.capnp', input: 'ballast.capnp', kwargs: contract)
