# Clients made from contracts. The part that is the same for all is TypeScript, and goes into the program as a text.
sdk_runtime = custom_target('sdk_runtime', input: ['embed.py', 'api.ts', 'runtime.ts'], output: 'typescript_runtime.cpp',
  command: [find_program('python3'), '@INPUT0@', '@OUTPUT@', '@INPUT1@', '@INPUT2@'])
# Apart, so that a change of the text compiles nothing else; and it is longer than ISO C++ asks compilers to take.
sdk_runtime_lib = static_library('sdk_runtime', sdk_runtime, cpp_args: '-Wno-overlength-strings', include_directories: root_inc, dependencies: schema_dep)
sdk_lib = static_library('sdk', 'typescript.cpp', 'typescript_types.cpp', link_with: sdk_runtime_lib, include_directories: root_inc, dependencies: schema_dep)
sdk_dep = declare_dependency(link_with: sdk_lib, include_directories: root_inc, dependencies: schema_dep)

sdk_commands_lib = static_library('sdk_commands', 'sdk_commands.cpp', include_directories: root_inc, dependencies: [sdk_dep, proto_dep, tools_connection_dep, cli11_dep])
sdk_commands_dep = declare_dependency(link_with: sdk_commands_lib, include_directories: root_inc, dependencies: [sdk_dep, proto_dep, tools_connection_dep, cli11_dep])

client_of_tree = executable('client_of_tree', 'client_of_tree.cpp', dependencies: [sdk_dep, schema_compatibility_dep])
