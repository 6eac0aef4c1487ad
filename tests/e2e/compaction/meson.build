test('e2e compaction_test', python, args: files('compaction_test.py'), suite: ['e2e', 'rounds', 'bare'], env: e2e_environment,
  depends: [bv, bv_earlier], timeout: 1800)
