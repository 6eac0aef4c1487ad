test('domains without simulator', executable('without_simulator_test', 'without_simulator_test.cpp',
  link_whole: domain_libs, dependencies: [test_dep, domain_deps]), suite: 'actors/domains')
