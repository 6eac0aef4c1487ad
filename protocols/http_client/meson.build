# HTTP/1.1 to others, in the clear or by TLS: for tools that wait, and for a node that must not.
http_client_lib = static_library('http_client', 'answer_reader.cpp', 'authorities.cpp', 'channel.cpp', 'client.cpp', 'connection.cpp', 'dispatcher.cpp',
  cpp_args: http_args,
  include_directories: root_inc, dependencies: [schema_dep, local_dep, boost_dep, http_chunks_dep, tls_dep, threads_dep])
http_client_dep = declare_dependency(link_with: http_client_lib, include_directories: root_inc,
  dependencies: [schema_dep, tls_dep, threads_dep])

# To URLs that users give.
http_guard_dep = declare_dependency(dependencies: [http_client_dep, edge_dep], link_with: static_library('http_guard', 'guard.cpp', 'guarded_client.cpp',
  cpp_args: http_args, include_directories: root_inc, dependencies: [http_client_dep, edge_dep, boost_dep]))

sources = files('protocol.cpp')
needs = http_guard_dep
