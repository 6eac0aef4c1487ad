unit_tests += {'sim_plan': {'program': 'sim', 'suite': 'sim/plan', 'timeout': 120,
  'sources': files('plan_test.cpp', 'times_test.cpp'),
  'with_shop': files('command_body_test.cpp', 'crowd_test.cpp', 'made_up_body_test.cpp', 'scenario/any_fault_test.cpp',
    'scenario/check_file_test.cpp', 'scenario/check_scenario_test.cpp', 'scenario/draw_test.cpp', 'scenario/scenario_test.cpp',
    'scenario/services_test.cpp', 'scenario/write_scenario_test.cpp'),
  'with_all_apps': files('documentation_test.cpp', 'shipped_test.cpp')}}
