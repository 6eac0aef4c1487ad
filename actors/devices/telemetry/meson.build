# The series store for device telemetry.
aggregates = ['partition']
subdir('contracts')

sources = files('domain.cpp', 'contracts/batch.cpp', 'contracts/settings.cpp', 'contracts/write_queue.cpp',
  'rules/admission.cpp', 'rules/blocks.cpp', 'rules/changes.cpp', 'rules/rows.cpp', 'rules/seal.cpp',
  'views/chart.cpp', 'views/device_reader.cpp', 'views/fleet_queries.cpp', 'views/labels.cpp', 'views/queries.cpp',
  'views/series_store.cpp')
needs = [re2_dep]
tests = files('tests/blocks_test.cpp', 'tests/changes_test.cpp', 'tests/fleet_queries_test.cpp', 'tests/queries_test.cpp')
sim_sources = files('sim/mutants.cpp', 'sim/playbook.cpp')
scenarios = files('scenarios/cluster_sensors.toml', 'scenarios/sensors.toml')
