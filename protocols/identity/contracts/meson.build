# protocols/access includes these.
foreach name : aggregates + ['directory', 'why']
  contracts += custom_target(name + '.capnp', input: name + '.capnp', kwargs: contract)
endforeach
sources += files('audit_chain.cpp')
