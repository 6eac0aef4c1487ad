actors_common_tests = executable('common_test', 'calendar_test.cpp', 'category_test.cpp', 'currency_test.cpp', 'listing_test.cpp', 'local_text_test.cpp', 'money_test.cpp', 'text_test.cpp',
  'translated_test.cpp', dependencies: [test_dep, sagas_dep])
test('common', actors_common_tests, suite: 'runtime/common', timeout: 120)
