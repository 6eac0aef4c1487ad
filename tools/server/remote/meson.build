# Aggregates, sagas and read models whose rules are in another process (docs/develop/remote-handlers.md).
host_sources += files('batch.cpp', 'contract_file.cpp', 'handler_link.cpp', 'handlers_contract.cpp', 'source.cpp',
  'json/wide_integers.cpp', 'catalog.cpp', 'json/json_value.cpp', 'manifest.cpp', 'remote_saga.cpp', 'remote_view.cpp',
  'remote_workflow.cpp', 'run_history.cpp', 'workflow_response.cpp', 'view_query.cpp')

# A contract is rejected here for the same reasons as by the generator, and with the same messages.
host_sources += files('../../../base/schema/generator/model.cpp', '../../../base/schema/generator/route_rules.cpp',
  '../../../base/schema/generator/rules.cpp')
