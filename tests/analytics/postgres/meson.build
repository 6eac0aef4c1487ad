foreach name : ['sink_test', 'erasure_test', 'kill_rounds']
  test('postgres ' + name, find_program('python3'), args: files(name + '.py'), suite: 'analytics', env: analytics_environment, depends: bv,
    timeout: 900)
endforeach
