# Repairing runs, checking them before a deployment, and large payloads.
foreach name : ['check_test', 'payloads_test', 'released_runs_test', 'repairs_test', 'restricted_inputs_test', 'simulated_test']
  test('repairs ' + name, python, args: files(name + '.py'), suite: ['e2e', 'bare'], env: e2e_environment, depends: bv, timeout: 300)
endforeach
