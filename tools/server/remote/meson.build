# Aggregates whose rules are in another process (docs/remote.md).
# A contract is refused here for what the generator refuses it for, and in the same words.
remote_contract_rules = static_library('remote_contract_rules',
  '../../../protocols/schema/generator/model.cpp', '../../../protocols/schema/generator/rules.cpp',
  include_directories: root_inc, dependencies: [schema_dep, boost_dep])
remote_needs = [tools_node_dep, http_client_dep, schema_compatibility_dep, boost_dep]
remote_dep = declare_dependency(include_directories: root_inc, dependencies: remote_needs,
  link_with: static_library('remote', 'batch.cpp', 'contract_file.cpp', 'handler_link.cpp', 'handlers_contract.cpp', 'source.cpp',
    link_with: remote_contract_rules, include_directories: root_inc, dependencies: remote_needs))
