# Folders add their files to these compilation units; each unit may use those above it.
client_sources = []  # what the client library is made of: neither RocksDB nor CAF
http_sources = []    # the edge, HTTP, REST and WebSocket
caf_net_sources = [] # BASP, and the links between nodes
links_sources = []   # RPC's server, the admin socket and outgoing HTTP
typed_sources = []   # GraphQL and gRPC
access_sources = []  # authentication, and the outside services
connector_sources = []  # connectors, and the protocols of brokers and gateways; compiled with each protocol.cpp
connector_needs = []    # their third-party libraries
embedded_files = []  # generated; they contain the build directory's path, so ccache never has them

# The domains that protocols need. A domain's meson.build fills these lists, here and in actors/.
domain_lists = [
  'aggregates',   # contracts/NAME.capnp, rules/NAME.cpp and tests/NAME_test.cpp each
  'contracts',    # from contracts/meson.build
  'sources',      # domain.cpp, other rules, read models and sagas
  'sim_sources',  # sim/playbook.cpp, invariants, workloads and mutants
  'scenarios',    # *.toml that the program includes
  'tests', 'saga_tests', 'sim_tests',
  'needs',        # third-party libraries
]
platform_domains = {
  'identity': 'identity', 'webhooks': 'webhook/domain', 'notifications': 'notifications/domain',
  'connectors': 'connector/domain', 'mqtt': 'mqtt/domain', 'blocks': 'blocks/domain',
}
platform_sources = []
platform_sim_sources = []
platform_contracts = []
domain_names = ''
domain_tests = {}
domain_suites = {}
foreach domain, folder : platform_domains
  foreach list : domain_lists
    set_variable(list, [])
  endforeach
  subdir(folder)

  listed = ''
  foreach name : aggregates
    listed += 'BV_AGGREGATE(' + name + ')\n'
    sources += files(folder / 'rules' / name + '.cpp')
    tests += files(folder / 'tests' / name + '_test.cpp')
  endforeach
  made = {'layer': 'protocols', 'domain': domain, 'aggregates': listed}
  configure_file(input: aggregates_header, output: domain + '_aggregates.hpp', configuration: made)
  platform_sources += [sources, configure_file(input: aggregates_source, output: domain + '_aggregates.cpp', configuration: made)]
  foreach generated : contracts
    platform_contracts += generated
    platform_sources += [generated[1], generated[4]]
  endforeach

  domain_names += (sim_sources != [] ? 'BV_SIMULATED_DOMAIN(' : 'BV_DOMAIN(') + domain + ')\n'
  if sim_sources != []
    configure_file(input: simulation_header, output: domain + '_simulation.hpp', configuration: made)
    platform_sim_sources += [sim_sources, custom_target(input: scenarios, output: domain + '_scenarios.cpp',
      command: [embed_scenarios, '@OUTPUT@', domain, '@INPUT@'])]
  endif
  foreach program, files : {'platform_domains': tests, 'platform_domains_sagas': saga_tests, 'platform_domains_sim': sim_tests}
    domain_tests += {program: domain_tests.get(program, []) + files}
    domain_suites += {program: 'protocols/domains'}
  endforeach
endforeach
platform_contracts_made = custom_target(input: platform_contracts + [contracts_made], output: 'contracts_made.h', command: touch_once)
domain_libs = [static_library('platform_domains', platform_sources, platform_contracts_made, cpp_args: whole_events + cold,
  dependencies: public_api_dep)]
platform_domains_dep = declare_dependency(link_with: domain_libs, sources: platform_contracts_made, dependencies: public_api_dep)

# What protocols are made with.
subdir('local')
subdir('edge')
subdir('basp')

# One word a protocol: its folder (docs/internals/adding-a-protocol.md). Each may live on those before it, as REST does on HTTP's port.
# A folder without `sources` is a library for those behind it.
protocols = [
  'tls',
  'cluster',
  'http',
  'web',  # those behind it add their paths first
  'http_client',
  'rest',
  'websocket',
  'graphql',
  'grpc',
  'rpc',
  'caf_gateway',
  'admin',
  'smtp',
  'access',
  'tracing',
  'connector',  # those behind it declare their connectors
  'kafka',
  'amqp',
  'postgres',
  'webhook',
  'notifications',
  'xml',
  's3',
  'services',
  'mqtt',
]

protocol_sources = []
protocol_needs = []
protocol_tests = {}
spoken = ''
foreach protocol : protocols
  sources = []  # protocol.cpp; a small protocol lists all its files here
  tests = []
  needs = []    # third-party libraries of `sources`
  subdir(protocol)
  if sources.length() > 0
    protocol_sources += sources
    protocol_needs += needs
    protocol_tests += {protocol: tests}
    spoken += 'BV_PROTOCOL(' + protocol + ')\n'
  endif
endforeach
configure_file(output: 'protocol_names.inc', input: 'protocol_names.inc.in', configuration: {'protocols': spoken})
subdir('command_line')

client_needs = [schema_dep, capnp_rpc_dep, kj_tls_dep, openssl_dep, threads_dep]
client_dep = declare_dependency(sources: rpc_schema[0], dependencies: client_needs,
  link_with: static_library('client', client_sources, cpp_args: kj_args, dependencies: client_needs))

http_needs = [client_dep, runtime_dep, boost_dep, nghttp2_dep, zlib_dep, dependency('snappy')]
http_dep = declare_dependency(dependencies: http_needs, link_with: [
  static_library('http', http_sources, cpp_args: http_args, cpp_pch: 'http/pch/http_pch.h', dependencies: http_needs),
  static_library('embedded_files', embedded_files, cpp_args: cold, dependencies: http_needs)])

caf_net_needs = [http_dep, cpp.find_library('caf_io')]
caf_net_dep = declare_dependency(dependencies: caf_net_needs,
  link_with: static_library('caf_net', caf_net_sources, cpp_args: http_args, dependencies: caf_net_needs))

links_dep = declare_dependency(dependencies: caf_net_dep,
  link_with: static_library('links', links_sources, cpp_args: http_args + kj_args + cold, dependencies: http_dep))

typed_dep = declare_dependency(dependencies: http_dep,
  link_with: static_library('typed', typed_sources, cpp_args: cold, dependencies: http_dep))

access_needs = [links_dep, platform_domains_dep]
access_dep = declare_dependency(dependencies: access_needs, link_with: static_library('access', access_sources,
  dependencies: [access_needs, icu_dep, zint_dep, dependency('libargon2'), dependency('libcurl')]))

protocol_needs += [connector_needs, access_dep, typed_dep]
protocols_dep = declare_dependency(dependencies: protocol_needs,
  link_with: static_library('protocols', caf_gateway_sources, mqtt_sources, connector_sources, protocol_sources, 'protocols.cpp',
    cpp_args: http_args + cold, dependencies: protocol_needs))

# For others: `meson install` gives them one library, its two headers, and a pkg-config file. The rest is hidden.
json_client_lib = static_library('json_client', json_client_source, link_with: log_cursor_lib, cpp_args: kj_args,
  dependencies: client_dep)
json_client_dep = declare_dependency(link_with: json_client_lib, dependencies: client_dep)
client_library = shared_library('bitvelocity-client', objects: json_client_lib.extract_all_objects(recursive: false),
  version: meson.project_version(), link_with: log_cursor_lib, link_args: '-Wl,--exclude-libs,ALL',
  dependencies: client_dep, install: true)
import('pkgconfig').generate(client_library, name: 'bitvelocity-client', description: 'Talks to BitVelocity nodes',
  subdirs: 'bitvelocity')
