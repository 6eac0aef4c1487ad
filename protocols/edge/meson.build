# What the protocols towards clients have in common.
# Alone: clients of a node use it, and are no node.
worker_pool_lib = static_library('bv_worker_pool', 'worker_pool.cpp', include_directories: root_inc, dependencies: threads_dep)
worker_pool_dep = declare_dependency(link_with: worker_pool_lib, include_directories: root_inc, dependencies: threads_dep)

# How a command is taken in, by a node and by its clients.
intake_lib = static_library('bv_intake', 'ids.cpp', 'intake.cpp', 'principal.cpp', include_directories: root_inc, dependencies: [schema_dep, openssl_dep])
intake_dep = declare_dependency(link_with: intake_lib, include_directories: root_inc, dependencies: [schema_dep, openssl_dep])

edge_lib = static_library('bv_edge', 'addresses.cpp', 'cluster_json.cpp', 'descriptors.cpp', 'listening_socket.cpp', 'trial_json.cpp',
  'rights/authorize.cpp', 'door/bulkhead.cpp', 'rights/caller.cpp', 'door/credentials.cpp', 'door/door.cpp', 'door/guard.cpp', 'door/inspection.cpp', 'door/owners.cpp', 'door/places.cpp',
  'rights/open_views.cpp', 'door/saga_end.cpp', 'door/sealed_node.cpp', 'door/throttle.cpp', 'door/weigh.cpp', 'rights/withheld.cpp',
  'policy/compile.cpp', 'policy/decide.cpp', 'policy/names.cpp', 'policy/syntax.cpp', 'policy/tokens.cpp',
  'live/audience.cpp', 'live/event_page.cpp', 'live/hub.cpp', 'live/log_merge.cpp',
  include_directories: root_inc, dependencies: [intake_dep, local_dep, runtime_dep, threads_dep])
edge_dep = declare_dependency(link_with: [edge_lib, worker_pool_lib], include_directories: root_inc, dependencies: [intake_dep, local_dep, runtime_dep, threads_dep])
