# Aggregates, read models and sagas written in Lua, for a node that hosts them as others.
repl_rules_prelude = configure_file(input: 'rules_prelude.cpp.in', output: 'rules_prelude.cpp', configuration: {'prelude': fs.read('rules.lua')})
repl_defined = static_library('repl_defined', 'contract_writer.cpp', 'declaration.cpp', 'definitions.cpp', 'exported.cpp', 'lua_aggregate.cpp',
  'lua_files.cpp', 'lua_saga.cpp', 'lua_view.cpp', 'messages.cpp', 'pure_functions.cpp', 'view_rows.cpp',
  repl_rules_prelude,
  include_directories: root_inc, dependencies: [repl_session_dep, schema_compatibility_dep, sagas_engine_dep, lua_dep, re2_dep])
repl_defined_dep = declare_dependency(link_with: repl_defined, include_directories: root_inc,
  dependencies: [repl_session_dep, schema_compatibility_dep, sagas_engine_dep])
