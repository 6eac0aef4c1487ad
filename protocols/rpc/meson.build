# What a developer can do with a node, wherever it is.
rpc_schema = custom_target('rpc.capnp', input: 'rpc.capnp', output: ['rpc.capnp.h', 'rpc.capnp.c++'],
  command: [capnp, 'compile', '-I', meson.project_source_root(), '--src-prefix=' + meson.project_source_root(),
            '-oc++:' + meson.project_build_root(), '@INPUT@'])

# g++ 12 sees kj::Maybe uninitialized once sanitizers change what is inlined.
kj_args = get_option('b_sanitize') == 'none' ? [] : ['-Wno-maybe-uninitialized']

# The client, and what both ends share.
client_sources += files(
  'batched_stream.cpp', 'contract_nodes.cpp', 'event_loop.cpp', 'follower_call.cpp', 'named.cpp', 'tls.cpp',
  'wire_values.cpp',
  'client/cluster_client.cpp', 'client/link.cpp', 'client/remote_client.cpp',
)
client_sources += rpc_schema
json_client_source = files('client/json_client.cpp')

# The server, and the client of a node in the same process.
links_sources += files(
  'local/client_gateway.cpp', 'local/local_client.cpp', 'local/log_follower.cpp',
  'server/client_stream.cpp', 'server/event_sender.cpp', 'server/server.cpp', 'server/session.cpp',
)

foreach header : ['protocols/rpc/json_client.hpp', 'base/result.hpp']
  install_headers('..' / '..' / header, subdir: 'bitvelocity' / fs.parent(header))
endforeach
install_headers('earlier/result.hpp', subdir: 'bitvelocity/protocols/schema/base')

sources = files('server/protocol.cpp', 'server/settings.cpp')
