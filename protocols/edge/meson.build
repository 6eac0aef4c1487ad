# What the protocols towards clients have in common.

# Clients of a node use these too.
client_sources += files('worker_pool.cpp', 'ids.cpp', 'intake.cpp', 'principal.cpp')

http_sources += files(
  'addresses.cpp', 'cluster_json.cpp', 'descriptors.cpp', 'listening_socket.cpp', 'trial_json.cpp',
  'door/credentials.cpp', 'door/door.cpp', 'door/guard.cpp', 'door/guard_members.cpp', 'door/guard_visibility.cpp',
  'door/inspection.cpp', 'door/limit_settings.cpp',
  'door/owners.cpp', 'door/places.cpp', 'door/read_gate.cpp', 'door/sealed_node.cpp',
  'door/throttle.cpp', 'door/weigh.cpp',
  'redaction/redactor.cpp', 'redaction/retraction_index.cpp',
  'indexes/index_table.cpp',
  'receipts/saga_end.cpp', 'sagas/run_access.cpp', 'sagas/run_commands.cpp', 'sagas/run_summary.cpp',
  'shares/bulkhead.cpp', 'shares/shares.cpp',
  'spans/request_span.cpp', 'spans/span_exchange.cpp',
  'policy/owner_scopes.cpp',
  'personal/fingerprints.cpp',
  'live/audience.cpp', 'live/event_page.cpp', 'live/hub.cpp', 'live/log_merge.cpp',
  'live/pending_signal.cpp', 'live/signal_exchange.cpp', 'live/signal_table.cpp',
  'members/member_index.cpp', 'members/stream_membership.cpp',
  'policy/compile.cpp', 'policy/decide.cpp', 'policy/names.cpp', 'policy/syntax.cpp', 'policy/tokens.cpp',
  'rights/authorize.cpp', 'rights/caller.cpp', 'rights/open_views.cpp', 'rights/withheld.cpp',
)
