unit_tests += {'graphql': {'program': 'http', 'suite': 'protocols/http', 'timeout': 120,
  'sources': files('run/execution_test.cpp', 'shelf_test.cpp')}}
foreach name, suites : {'clients': ['e2e', 'bare'], 'subscriptions': ['e2e'], 'oracle': ['answers'], 'guards': ['e2e', 'answers'], 'graphiql': ['e2e', 'answers', 'browser']}
  if has_all_apps or 'bare' in suites
    test('graphql ' + name, node, args: ['--test-reporter=spec', files(name + '_test.mjs'), typed_arguments], suite: suites, kwargs: typed_test)
  endif
endforeach
