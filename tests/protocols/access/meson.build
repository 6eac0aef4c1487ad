# Its parts by themselves; the whole with other people's clients, and in tests/e2e.
unit_tests += {'access': {'program': 'protocols', 'suite': 'protocols/access', 'timeout': 120,
  'sources': files('callers/revocations_test.cpp', 'store/audit_writer_test.cpp', 'crypto/jwt_test.cpp', 'crypto/proofs_test.cpp', 'keys/key_file_test.cpp')}}
subdir('clients')
