folder_command = [compile_contract, schema_imports / 'sagas/@PLAINNAME@']

# The saga itself, its read models, and its HTTP calls.
foreach name : ['saga', 'saga_list', 'saga_timeline', 'http_call']
  schema_generated += custom_target(name + '.capnp', input: name + '.capnp', output: contract_outputs,
    command: folder_command, depends: capnpc_bv, depend_files: '../bv.capnp',
    install: name == 'saga', install_dir: [false, false, schema_installed / 'sagas', false, false])
endforeach

# Schedules, and their list.
foreach name : ['schedule', 'schedule_list']
  schema_generated += custom_target(name + '.capnp', input: name + '.capnp', output: contract_outputs,
    command: folder_command, depends: capnpc_bv, depend_files: ['../bv.capnp', 'schedule.capnp'],
    install: name == 'schedule', install_dir: [false, false, schema_installed / 'sagas', false, false])
endforeach
