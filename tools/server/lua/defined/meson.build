# Aggregates, read models and sagas written in Lua, for a node that hosts them as others.
repl_rules_prelude = configure_file(input: 'rules_prelude.cpp.in', output: 'rules_prelude.cpp', configuration: {'prelude': fs.read('rules.lua')})
lua_sources += files(
  'contract_writer.cpp', 'declaration.cpp', 'definitions.cpp', 'exported.cpp', 'lua_aggregate.cpp', 'lua_files.cpp',
  'lua_saga.cpp', 'lua_view.cpp', 'messages.cpp', 'pure_functions.cpp', 'view_rows.cpp',
  'lua_invariant.cpp',
)
lua_sources += repl_rules_prelude

# What lets any node host them.
server_sources += files('lua_source.cpp')
