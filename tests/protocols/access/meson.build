# Its parts by themselves; the whole with other people's clients, and in tests/e2e.
test('access', executable('access_test', 'store/audit_writer_test.cpp', 'crypto/jwt_test.cpp', 'crypto/proofs_test.cpp', 'keys/key_file_test.cpp',
  dependencies: [test_dep, access_dep]),
  suite: 'protocols/access', timeout: 120)
subdir('clients')
