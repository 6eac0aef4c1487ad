test('basp', executable('basp_test', 'message_filter_test.cpp', 'middleman_test.cpp', include_directories: root_inc,
  dependencies: [test_dep, caf_net_dep, caf_dep]),
  suite: 'protocols/basp', timeout: 120)
