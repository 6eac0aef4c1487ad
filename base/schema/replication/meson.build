folder_command = [compile_contract, schema_imports / 'replication/@PLAINNAME@']

schema_generated += custom_target('messages.capnp', input: 'messages.capnp', output: contract_outputs,
  command: folder_command, depends: capnpc_bv, depend_files: '../bv.capnp')
