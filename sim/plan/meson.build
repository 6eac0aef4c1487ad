embed_scenarios = find_program('embed_scenarios.py')

sim_sources += files(
  'command_body.cpp', 'contract_names.cpp', 'crowd.cpp', 'document.cpp', 'made_up_body.cpp', 'plan.cpp',
  'playbook.cpp', 'table_reader.cpp', 'table_writer.cpp', 'times.cpp',
  'scenario/any_fault.cpp', 'scenario/check_file.cpp', 'scenario/check_scenario.cpp', 'scenario/draw.cpp',
  'scenario/read_faults.cpp', 'scenario/read_plan.cpp', 'scenario/recorded_tables.cpp',
  'scenario/regions.cpp', 'scenario/scenario.cpp', 'scenario/services.cpp',
  'scenario/write_scenario.cpp', 'scenario/check_mistakes.cpp',
)
