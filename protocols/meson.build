# What protocols are made with.
subdir('local')
subdir('edge')

# One word a protocol: its folder (docs/protocol.md). Each may live on those before it, as REST does on HTTP's port.
# A folder without `sources` is a library for those behind it.
protocols = [
  'tls',
  'http',
  'web',  # those behind it add their paths first
  'http_client',
  'rest',
  'websocket',
  'graphql',
  'grpc',
  'rpc',
  'admin',
  'access',
  'webhook',
  'notifications',
  'stripe',
]

protocol_deps = []
protocol_tests = {}
spoken = ''
foreach protocol : protocols
  sources = []  # protocol.cpp, and what it needs
  tests = []
  needs = []
  subdir(protocol)
  if sources.length() == 0
    continue
  endif
  protocol_deps += declare_dependency(dependencies: needs, link_with: static_library(protocol + '_protocol', sources,
    include_directories: root_inc, dependencies: [edge_dep, needs]))
  protocol_tests += {protocol: tests}
  spoken += 'BV_PROTOCOL(' + protocol + ')\n'
endforeach

configure_file(output: 'protocol_names.inc', input: 'protocol_names.inc.in', configuration: {'protocols': spoken})
protocols_lib = static_library('protocols', 'protocols.cpp', include_directories: root_inc, dependencies: [edge_dep, protocol_deps])
protocols_dep = declare_dependency(link_with: protocols_lib, include_directories: root_inc, dependencies: [edge_dep, protocol_deps])

# Between the nodes of a cluster.
subdir('cluster')
