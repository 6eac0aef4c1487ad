# A node in the process of `bv repl --embedded`, and what lets any node host Lua.
repl_embedded = static_library('repl_embedded', 'embedded_node.cpp', '../../server/lua/defined/lua_source.cpp', include_directories: root_inc, dependencies: [tools_node_dep, protocols_dep, rpc_local_dep, repl_defined_dep])
repl_embedded_dep = declare_dependency(link_with: repl_embedded, include_directories: root_inc, dependencies: [tools_node_dep, protocols_dep, rpc_local_dep, repl_defined_dep])
