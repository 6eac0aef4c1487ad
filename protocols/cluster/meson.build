# The links between the nodes of a cluster, and the certificates that they are made with.
cluster_links_lib = static_library('cluster_links',
  'accepted_link.cpp', 'address.cpp', 'certificate_watch.cpp', 'dialed_link.cpp', 'doorman.cpp', 'link_directory.cpp',
  'link_world.cpp', 'links.cpp', 'quiet_log.cpp',
  'certificates/certificate_facts.cpp', 'certificates/certificates.cpp',
  'certificates/whole_file.cpp',
  'channel/channel.cpp', 'channel/credentials.cpp', 'channel/frame.cpp', 'channel/introduction.cpp', 'channel/outbox.cpp',
  'channel/status.cpp', 'channel/tls_session.cpp', 'channel/wire.cpp',
  cpp_args: http_args,
  include_directories: root_inc,
  dependencies: [schema_dep, runtime_dep, boost_dep, tls_dep, threads_dep])
cluster_links_dep = declare_dependency(link_with: cluster_links_lib, include_directories: root_inc,
  dependencies: [schema_dep, runtime_dep, tls_dep, threads_dep])
