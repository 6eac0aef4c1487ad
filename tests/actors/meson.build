test('domains without simulator', executable('without_simulator_test', 'without_simulator_test.cpp',
  link_whole: domain_libs, dependencies: [test_dep, app_domains_dep]), suite: 'actors/all')
unit_tests += {'app catalog': {'program': 'domains', 'suite': 'actors/domains',
  'sources': files('app_catalog_test.cpp')}}
