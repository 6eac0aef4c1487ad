# Operators' mistakes on real processes. The default group runs a sample of each script.
foreach name : ['clock_test', 'data_directory_test', 'doctor_test', 'drill_test', 'integrity_test', 'key_rotation_test', 'pauses_test',
    'region_mistakes_test', 'replicas_test', 'settings_test']
  test('mistakes ' + name, python, args: files(name + '.py'), suite: ['e2e', 'rounds', 'bare'], env: e2e_environment,
    depends: [bv, bv_earlier], timeout: 1200)
endforeach
