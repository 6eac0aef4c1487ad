sim_explore_test_sources = files('findings_test.cpp', 'learning_test.cpp', 'model_test.cpp', 'search_test.cpp')
subdir('space')
sim_explore_tests = executable('sim_explore_test', sim_explore_test_sources,
  dependencies: [test_dep, domains_dep, sim_dep])
test('sim_explore', sim_explore_tests, suite: 'sim/explore', timeout: 300)
