test('domains without simulator', executable('without_simulator_test', 'without_simulator_test.cpp',
  link_whole: domain_libs, dependencies: [test_dep, app_domains_dep]), suite: 'actors/all')
test('app catalog', executable('app_catalog_test', 'app_catalog_test.cpp', dependencies: [test_dep, domains_dep]), suite: 'actors/domains')
