folder_command = [compile_contract, schema_imports / 'cluster/@PLAINNAME@']

schema_generated += custom_target('links.capnp', input: 'links.capnp', output: contract_outputs,
  command: folder_command, depends: capnpc_bv, depend_files: '../bv.capnp')
schema_generated += custom_target('frames.capnp', input: 'frames.capnp', output: contract_outputs,
  command: folder_command, depends: capnpc_bv, depend_files: ['../bv.capnp', '../replication/messages.capnp'])
schema_generated += custom_target('members.capnp', input: 'members.capnp', output: contract_outputs,
  command: folder_command, depends: capnpc_bv, depend_files: '../bv.capnp')
schema_generated += custom_target('meanings.capnp', input: 'meanings.capnp', output: contract_outputs,
  command: folder_command, depends: capnpc_bv, depend_files: '../bv.capnp')
schema_generated += custom_target('resumptions.capnp', input: 'resumptions.capnp', output: contract_outputs,
  command: folder_command, depends: capnpc_bv, depend_files: '../bv.capnp')
schema_generated += custom_target('remote_log.capnp', input: 'remote_log.capnp', output: contract_outputs,
  command: folder_command, depends: capnpc_bv, depend_files: ['../bv.capnp', 'frames.capnp'])
schema_generated += custom_target('region.capnp', input: 'region.capnp', output: contract_outputs,
  command: folder_command, depends: capnpc_bv, depend_files: ['../bv.capnp', 'frames.capnp'])
schema_generated += custom_target('region_decision.capnp', input: 'region_decision.capnp', output: contract_outputs,
  command: folder_command, depends: capnpc_bv, depend_files: '../bv.capnp')
schema_generated += custom_target('outbox.capnp', input: 'outbox.capnp', output: contract_outputs,
  command: folder_command, depends: capnpc_bv, depend_files: '../bv.capnp')
