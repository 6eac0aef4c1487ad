# Clients made from contracts. The part that is the same for all is TypeScript, and goes into the program as a text.
sdk_runtime = custom_target('sdk_runtime', input: ['embed.py', 'api.ts', 'runtime.ts'], output: 'typescript_runtime.cpp',
  command: [find_program('python3'), '@INPUT0@', '@OUTPUT@', 'typescript_runtime', '@INPUT1@', '@INPUT2@'])
# A library of its own: the pages are built with it, before the server.
sdk_dep = declare_dependency(dependencies: schema_dep, link_with: static_library('sdk', 'typescript.cpp',
  'typescript_types.cpp', sdk_runtime, cpp_args: compact, dependencies: schema_dep))
client_of_tree = executable('client_of_tree', 'client_of_tree.cpp', cpp_args: cold,
  dependencies: [sdk_dep, schema_compatibility_dep])
