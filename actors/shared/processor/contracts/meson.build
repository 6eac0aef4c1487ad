processor_contracts = []
foreach name : ['dispute', 'payment_processor']
  processor_contracts += custom_target(name + '.capnp', input: name + '.capnp', kwargs: contract)
  foreach output : contract_outputs
    header = output.replace('@BASENAME@', name)
    processor_links += {'protocols/schema/sagas' / header: meson.current_build_dir() / header}
  endforeach
endforeach
