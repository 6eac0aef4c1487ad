# `bv sim explore`: a search for bugs that needs no scenario.
subdir('features')
subdir('space')
subdir('workload')
subdir('enumeration')
sim_sources += files(
  'bandit.cpp', 'corpus.cpp', 'findings.cpp', 'model.cpp', 'plan_rater.cpp', 'planner.cpp', 'policy.cpp',
  'policy_driver.cpp', 'report.cpp', 'search.cpp', 'small_worlds.cpp', 'trial.cpp', 'untested.cpp',
)
