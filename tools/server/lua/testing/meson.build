# Tests that are written in Lua, for `bv test`.
lua_sources += files('entity_tests.cpp', 'read_model_tests.cpp', 'subjects.cpp', 'test_file.cpp', 'workflow_tests.cpp')
lua_sources += configure_file(input: 'testing_library.cpp.in', output: 'testing_library.cpp',
  configuration: {'library': fs.read('testing.lua')})
