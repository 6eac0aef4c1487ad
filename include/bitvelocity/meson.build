parts = meson.project_version().split('.')
public_headers = files(
  'aggregate.hpp', 'calls.hpp', 'domain.hpp', 'happened.hpp', 'invariant.hpp', 'json.hpp', 'json_text.hpp',
  'memory_view.hpp', 'memory_workflow.hpp', 'mutation.hpp', 'parts.hpp', 'picture.hpp', 'program.hpp', 'rows.hpp',
  'saga.hpp', 'schedule.hpp', 'stamp.hpp', 'system_invariant.hpp', 'testing.hpp', 'text.hpp', 'view.hpp', 'workflow.hpp',
  'probe.hpp', 'window.hpp',
)
public_headers += configure_file(input: 'version.hpp.in', output: 'version.hpp',
  configuration: {'version': meson.project_version(), 'number': parts[0].to_int() * 10000 + parts[1].to_int() * 100 + parts[2].to_int()})
install_headers(public_headers, subdir: 'bitvelocity')

# In the `needs` of a built-in domain that is written against these headers.
public_api_dep = declare_dependency(include_directories: public_inc, dependencies: sagas_dep)

# What they and generated code are made of, by folder, and the contracts that others import. No promise goes with the headers.
# base/result.hpp comes with the client library.
inner = {
  'actors/common': ['query_of.hpp'],
  'actors/runtime': ['clock.hpp', 'facts.hpp', 'gateway.hpp', 'metrics.hpp', 'note.hpp', 'query.hpp', 'refusal.hpp', 'settings.hpp'],
  'actors/runtime/entities': ['aggregate.hpp', 'dispatch.hpp'],
  'actors/runtime/log': ['event_kinds.hpp', 'event_log.hpp', 'projection.hpp', 'retention_rule.hpp', 'subscription.hpp'],
  'base': ['assert.hpp', 'bytes.hpp', 'decoded_value.hpp', 'entity_key.hpp', 'hash.hpp', 'heap_size.hpp', 'keyed_list.hpp', 'mutation.hpp', 'overloaded.hpp', 'signature.hpp', 'strong.hpp', 'time.hpp'],
  'base/probes': ['probe.hpp'],
  'base/config': ['form.hpp', 'listen_address.hpp', 'table.hpp', 'texts.hpp', 'value.hpp', 'values.hpp'],
  'protocols/schema': ['bv.capnp', 'common.capnp', 'contract.hpp', 'contract_builder.hpp', 'message.hpp', 'ordinal.hpp', 'rejector.hpp', 'types.hpp', 'validation.hpp'],
  'protocols/schema/json': ['json.hpp', 'reflected.hpp'],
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
