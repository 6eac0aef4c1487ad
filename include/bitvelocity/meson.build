parts = meson.project_version().split('.')
public_headers = files(
  'aggregate.hpp', 'app.hpp', 'calls.hpp', 'command.hpp', 'domain.hpp', 'happened.hpp', 'invariant.hpp', 'json.hpp', 'json_text.hpp',
  'memory_view.hpp', 'memory_workflow.hpp', 'mutation.hpp', 'parts.hpp', 'picture.hpp', 'program.hpp', 'rows.hpp',
  'saga.hpp', 'schedule.hpp', 'stamp.hpp', 'system_invariant.hpp', 'testing.hpp', 'text.hpp', 'view.hpp', 'workflow.hpp',
  'probe.hpp', 'window.hpp',
)
public_headers += configure_file(input: 'version.hpp.in', output: 'version.hpp',
  configuration: {'version': meson.project_version(), 'number': parts[0].to_int() * 10000 + parts[1].to_int() * 100 + parts[2].to_int()})
install_headers(public_headers, subdir: 'bitvelocity')
foreach folder, names : {
  'adapter': ['credentials', 'crypto', 'documents', 'http', 'http_client', 'log', 'mqtt', 'protobuf', 'protocol'],
  'simulation': ['checker', 'playbook', 'scenario', 'workload'],
  'toolkit': ['accounts', 'basics', 'block_sources', 'blocks', 'calendar', 'config', 'contract', 'csv', 'encoding', 'hosting',
    'language', 'letters', 'listing', 'money', 'projection', 'retention', 'rules', 'service', 'strings'],
}
  foreach name : names
    public_headers += files(folder / name + '.hpp')
    install_headers(public_headers[-1], subdir: 'bitvelocity' / folder)
  endforeach
endforeach
meson.add_install_script(find_program('../install_inner_headers.py'), get_option('includedir') / 'bitvelocity',
  meson.project_source_root(), meson.project_build_root(), public_headers, install_tag: 'devel')

# The inner headers that version 0.3.0 installed, also for generated code. The script above adds the others.
# base/result.hpp comes with the client library.
inner = {
  'runtime/common': ['query_of.hpp'],
  'runtime': ['clock.hpp', 'facts.hpp', 'gateway.hpp', 'metrics.hpp', 'note.hpp', 'query.hpp', 'refusal.hpp', 'settings.hpp'],
  'runtime/entities': ['aggregate.hpp', 'dispatch.hpp'],
  'runtime/log': ['event_kinds.hpp', 'event_log.hpp', 'projection.hpp', 'retention_rule.hpp', 'subscription.hpp'],
  'base': ['assert.hpp', 'bytes.hpp', 'decoded_value.hpp', 'entity_key.hpp', 'hash.hpp', 'heap_size.hpp', 'keyed_list.hpp', 'mutation.hpp', 'overloaded.hpp', 'signature.hpp', 'strong.hpp', 'time.hpp'],
  'base/probes': ['probe.hpp'],
  'base/config': ['form.hpp', 'listen_address.hpp', 'table.hpp', 'texts.hpp', 'value.hpp', 'values.hpp'],
  'base/schema': ['contract.hpp', 'contract_builder.hpp', 'message.hpp', 'ordinal.hpp', 'rejector.hpp', 'types.hpp', 'validation.hpp'],
  'base/schema/json': ['json.hpp', 'reflected.hpp'],
  'sagas/engine': ['call.hpp', 'definition.hpp', 'delivery.hpp', 'domain.hpp', 'domain_list.hpp', 'dsl.hpp', 'reaction.hpp'],
  'sagas/engine/resilience': ['bulkhead.hpp', 'circuit_breaker.hpp', 'downstream.hpp', 'guarded.hpp', 'retry.hpp', 'timer.hpp'],
  'sagas/engine/schedules': ['declaration.hpp'],
  'sagas/engine/workflow': ['workflow.hpp'],
  'storage': ['table.hpp', 'types.hpp'],
}
foreach folder, names : inner
  foreach name : names
    install_headers('..' / '..' / folder / name, subdir: 'bitvelocity' / folder)
  endforeach
endforeach
install_headers('../../base/schema/bv.capnp', '../../base/schema/common.capnp', subdir: 'bitvelocity/protocols/schema')

# A header is also installed under its path in version 0.3.0. It is a file, because a link cannot replace a directory
# during an upgrade.
released_folders = {
  'base/schema': 'protocols/schema', 'base/schema/json': 'protocols/schema/json', 'base/schema/sagas': 'protocols/schema/sagas',
  'runtime': 'actors/runtime', 'runtime/common': 'actors/common', 'runtime/entities': 'actors/runtime/entities',
  'runtime/log': 'actors/runtime/log',
}
generated_headers = {'base/schema': ['bv.capnp.h', 'common.capnp.h', 'common.hpp', 'common.wire.hpp'], 'base/schema/sagas': ['saga.hpp', 'schedule.hpp']}
foreach folder, released : released_folders
  foreach name : inner.get(folder, []) + generated_headers.get(folder, [])
    install_data(configure_file(input: 'moved_header.in', output: (released / name).underscorify(), configuration: {'path': folder / name}),
      rename: name, install_dir: get_option('includedir') / 'bitvelocity' / released)
  endforeach
endforeach
