# Two regions: the production site on simulated nodes, an operator, and the checks of their histories.
sim_sources += files(
  'region_audit.cpp', 'region_history.cpp', 'region_host.cpp', 'region_host_checks.cpp', 'region_operator.cpp',
  'region_pair.cpp', 'primary_copy.cpp', 'sim_folder.cpp',
)
