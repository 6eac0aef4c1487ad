# The Lua of `bv repl`. The library is Lua compiled as C++: its errors are exceptions, so that our destructors run.
lua_dep = dependency('lua5.4-c++')
repl_prelude = configure_file(input: 'prelude.cpp.in', output: 'prelude.cpp',
  configuration: {'prelude': fs.read('prelude.lua') + fs.read('sagas.lua'), 'checks': fs.read('checks.lua'),
    'guards': fs.read('guards.lua')})
lua_sources += files(
  'actor_value.cpp', 'actors.cpp', 'basics.cpp', 'captured.cpp', 'convert.cpp', 'definition.cpp', 'event_stream.cpp',
  'events.cpp', 'extension.cpp', 'help.cpp', 'inbox.cpp', 'library.cpp', 'queries.cpp', 'session.cpp', 'tasks.cpp',
  'values/dates.cpp', 'values/duration_text.cpp', 'values/helpers.cpp', 'values/json_codec.cpp', 'values/values.cpp',
  'sandbox/errors.cpp', 'sandbox/functions.cpp', 'sandbox/library_costs.cpp', 'sandbox/machine.cpp',
  'sandbox/patterns.cpp', 'sandbox/sandbox.cpp', 'sandbox/strings.cpp',
  'sources/function_source.cpp', 'sources/modules.cpp', 'sources/variables.cpp',
)
lua_sources += repl_prelude
