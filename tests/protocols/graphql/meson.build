test('graphql', executable('graphql_test', 'run/execution_test.cpp', 'shelf_test.cpp',
  dependencies: [test_dep, typed_dep, schema_compatibility_dep]), suite: 'protocols/http', timeout: 120)
foreach name, suites : {'clients': ['e2e'], 'subscriptions': ['e2e'], 'oracle': ['answers'], 'guards': ['e2e', 'answers'], 'graphiql': ['e2e', 'answers', 'browser']}
  test('graphql ' + name, node, args: ['--test-reporter=spec', files(name + '_test.mjs'), typed_arguments], suite: suites, kwargs: typed_test)
endforeach
