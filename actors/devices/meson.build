# Devices: their registry, twins, alert rules and shelf sensors. Their points are in the domain `telemetry`.
own_domain = 'devices'
libraries = {'devices': ['devices', 'telemetry']}

aggregates = ['device', 'group', 'alert_rule', 'alert', 'shelf', 'monitor']
subdir('contracts')
subdir('adapters')

sources = files(
  'domain.cpp',
  'rules/anomaly_detector.cpp', 'rules/evaluation.cpp', 'rules/twin_document.cpp',
  'sagas/monitor_feed.cpp', 'sagas/reactions.cpp', 'sagas/round.cpp', 'sagas/shelf_claims.cpp',
  'views/alerts.cpp', 'views/lists.cpp', 'views/registry.cpp',
)
sim_sources = files(
  'sim/alerts_follow_points.cpp', 'sim/fleet_book.cpp', 'sim/mutants.cpp', 'sim/playbook.cpp',
  'sim/sensors.cpp', 'sim/shelves_count_once.cpp', 'sim/twin_versions.cpp',
)
scenarios = files('scenarios/device_alerts.toml', 'scenarios/device_twins.toml', 'scenarios/shelf_sensors.toml',
  'scenarios/alert_without_points.toml')
tests = files('tests/anomaly_detector_test.cpp', 'tests/twin_document_test.cpp', 'tests/cli/simulated_device_test.cpp')
saga_tests = files('tests/sagas/fleet_test.cpp')
subdir('cli')
