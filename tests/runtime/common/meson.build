unit_tests += {'common': {'program': 'runtime', 'suite': 'runtime/common', 'timeout': 120,
  'sources': files('calendar_test.cpp', 'category_test.cpp', 'currency_test.cpp', 'listing_test.cpp', 'local_text_test.cpp',
    'money_test.cpp', 'text_test.cpp', 'translated_test.cpp')}}
