# One-shot commands of `bv` that ask a node: ask, get, events, sagas, deadletters, access why, audit.
tools_client = static_library('tools_client', 'audit_commands.cpp', 'entity_commands.cpp', 'events_command.cpp', 'log_reading.cpp', 'saga_commands.cpp', 'why_commands.cpp',
  include_directories: root_inc, dependencies: [runtime_dep, rpc_names_dep, repl_terminal_dep, boost_dep])
tools_client_dep = declare_dependency(link_with: tools_client, include_directories: root_inc, dependencies: [runtime_dep, repl_terminal_dep])

# `bv ledger` and `bv catalog`; apart, because they know a domain.
if alone
  tools_ledger_dep = declare_dependency(dependencies: [tools_client_dep, payments_dep], link_with: static_library('tools_ledger', 'ledger_sample.cpp', 'ledger_verify.cpp',
    include_directories: root_inc, dependencies: [tools_client_dep, payments_dep, rpc_names_dep, boost_dep]))
  tools_catalog_dep = declare_dependency(dependencies: [tools_client_dep, catalogue_dep], link_with: static_library('tools_catalog', 'catalog_commands.cpp',
    include_directories: root_inc, dependencies: [tools_client_dep, catalogue_dep, commerce_dep, boost_dep]))
endif

# How they and `bv repl` find the node; apart, because it knows a node's config.
tools_connection = static_library('tools_connection', 'connection.cpp', 'login.cpp', include_directories: root_inc, dependencies: [tools_node_dep, protocols_dep, rpc_client_dep, http_client_dep, boost_dep])
tools_connection_dep = declare_dependency(link_with: tools_connection, include_directories: root_inc, dependencies: [tools_node_dep, protocols_dep, rpc_client_dep, http_client_dep, boost_dep])
