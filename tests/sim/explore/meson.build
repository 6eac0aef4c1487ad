subdir('space')
unit_tests += {'sim_explore': {'program': 'sim', 'suite': 'sim/explore', 'timeout': 300,
  'with_shop': files('findings_test.cpp', 'learning_test.cpp', 'model_test.cpp', 'search_test.cpp', 'space/search_space_test.cpp',
    'enumeration/enumerator_test.cpp', 'workload/body_generator_test.cpp', 'workload/pattern_text_test.cpp')}}
if has_all_apps
  test('sim small_worlds_test', import('python').find_installation('python3'), args: files('small_worlds_test.py'),
    env: {'BV_BINARY': bv.full_path(), 'PYTHONDONTWRITEBYTECODE': '1', 'PYTHONPATH': meson.project_source_root() / 'tests/e2e'},
    depends: bv, suite: 'sim/explore', timeout: 600)
endif
