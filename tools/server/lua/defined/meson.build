# Aggregates, read models, sagas and schedules written in Lua, for a node that hosts them as others.
repl_rules_prelude = configure_file(input: 'core/rules_prelude.cpp.in', output: 'rules_prelude.cpp',
  configuration: {'prelude': fs.read('core/rules.lua')})
lua_sources += files(
  'core/access_notes.cpp', 'core/field_options.cpp',
  'core/contract_writer.cpp', 'core/field_restrictions.cpp', 'core/messages.cpp', 'core/pure_functions.cpp',
  'core/script_log.cpp',
  'sagas/arguments.cpp', 'sagas/call_results.cpp', 'sagas/calls.cpp', 'sagas/discarded_calls.cpp',
  'sagas/http_request.cpp', 'sagas/lua_saga.cpp', 'sagas/lua_schedule.cpp', 'sagas/lua_workflow.cpp',
  'sagas/start_options.cpp', 'sagas/step_list.cpp', 'sagas/step_options.cpp', 'sagas/workflow_run.cpp', 'sagas/workflow_updates.cpp',
  'declaration.cpp', 'definitions.cpp', 'exported.cpp', 'lua_aggregate.cpp', 'lua_files.cpp', 'lua_invariant.cpp',
  'lua_view.cpp', 'row_keys.cpp', 'row_scans.cpp', 'source_hints.cpp', 'system_invariant.cpp', 'view_rows.cpp',
)
lua_sources += repl_rules_prelude

# What lets any node host them.
host_sources += files('lua_source.cpp')
