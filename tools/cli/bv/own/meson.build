# The commands of `bv` alone. The root compiles them: the program is build/bv.
bv_sources = files('main.cpp', 'bench_command.cpp', 'catalog_command.cpp', 'chaos_command.cpp', 'new_command.cpp', 'trace_command.cpp')
bv_program_dep = declare_dependency(dependencies: [command_line_dep, whole_program_dep, bench_dep, chaos_dep, tools_ledger_dep, tools_catalog_dep, tools_new_dep, tools_admin_dep])
