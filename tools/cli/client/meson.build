# One-shot commands of `bv` that ask a node: ask, get, events, sagas, deadletters, access why, audit.
cli_sources += files(
  'audit_commands.cpp', 'connection.cpp', 'entity_commands.cpp', 'events_command.cpp', '../../../protocols/command_line/log_reading.cpp', 'login.cpp',
  'saga_commands.cpp', 'saga_timeline.cpp', 'why_commands.cpp',
)
cli_sources += files('connector_commands.cpp', 'schedule_commands.cpp')

# `bv ledger` and `bv catalog` know a domain, so only `bv` has them.
if 'wallet' in included_apps
  own_sources += files('../../../actors/wallet/cli/ledger_sample.cpp', '../../../actors/wallet/cli/ledger_verify.cpp')
endif
if 'shop' in included_apps
  own_sources += files('../../../actors/shop/cli/catalog_commands.cpp')
endif
