unit_tests += {'grpc': {'program': 'http', 'suite': 'protocols/grpc', 'timeout': 120,
  'sources': files('calls/methods_test.cpp', 'protobuf/codec_test.cpp')}}
foreach name, suites : {'interop': ['protocols/http'], 'clients': ['e2e'], 'protos': ['e2e', 'answers']}
  test('grpc ' + name, node, args: ['--test-reporter=spec', files(name + '_test.mjs'), typed_arguments], suite: suites, kwargs: typed_test)
endforeach
