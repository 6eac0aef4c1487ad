# Many runs, and making a plan that fails small enough to read.
sim_sources += files(
  'campaign.cpp', 'child.cpp', 'ddmin.cpp', 'deferred_termination.cpp', 'hunt.cpp', 'json_numbers.cpp', 'mutants.cpp',
  'mutants_cluster.cpp', 'mutants_found.cpp', 'mutants_sagas.cpp', 'mutants_shards.cpp', 'run_folder.cpp', 'shrink.cpp',
  'simplify_conditions.cpp', 'simplify_faults.cpp', 'simplify_scripts.cpp',
)
