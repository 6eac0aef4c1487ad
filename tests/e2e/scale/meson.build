# Clusters whose nodes hold only their own shards.
test('scale placement_test', python, args: files('placement_test.py'), suite: ['e2e', 'rounds'], depends: [bv, bv_earlier],
  env: e2e_environment, timeout: 1200)
