# The examples and the table of docs/develop/patterns.md.
foreach name, suites : {
  'coordination_test': [],
  'misuse_test': [],
  'signal_kill_rounds': ['rounds'],
  'table_test': [],
  'virtual_time_test': ['one-thread'],
  'workflows_test': [],
}
  test('patterns ' + name, python, args: files(name + '.py'), suite: ['e2e', 'bare'] + suites, env: e2e_environment, depends: bv,
    timeout: name == 'signal_kill_rounds' ? 900 : 300)
endforeach
