unit_tests += {'grpc': {'program': 'http', 'suite': 'protocols/grpc', 'timeout': 120,
  'sources': files('calls/methods_test.cpp', 'protobuf/codec_test.cpp')}}
foreach name, suites : {'interop': ['protocols/http'], 'clients': ['e2e', 'bare'], 'protos': ['e2e', 'answers']}
  if has_all_apps or 'bare' in suites
    test('grpc ' + name, node, args: ['--test-reporter=spec', files(name + '_test.mjs'), typed_arguments], suite: suites, kwargs: typed_test)
  endif
endforeach
