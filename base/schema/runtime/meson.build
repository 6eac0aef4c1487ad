folder_command = [compile_contract, schema_imports / 'runtime/@PLAINNAME@']

schema_generated += custom_target('stored.capnp', input: 'stored.capnp', output: contract_outputs,
  command: folder_command, depends: capnpc_bv, depend_files: '../bv.capnp')
