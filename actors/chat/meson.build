# Chat rooms and direct messages, written against the public headers (docs/apps/chat.md).
own_domain = 'chat'
libraries = {'chat': ['chat']}

aggregates = ['room', 'user']
subdir('contracts')

sources = files(
  'domain.cpp',
  'rules/emoji.cpp', 'rules/membership.cpp', 'rules/messages.cpp',
  'sagas/reactions.cpp',
  'views/chat_view.cpp', 'views/message_queries.cpp', 'views/message_rows.cpp', 'views/pictures.cpp', 'views/room_queries.cpp',
)
sim_sources = files('sim/invariants.cpp', 'sim/mutants.cpp', 'sim/playbook.cpp', 'sim/reference.cpp')
scenarios = files(
  'scenarios/chat_cluster.toml', 'scenarios/chat_mentions.toml', 'scenarios/chat_retries.toml',
  'scenarios/region_chat_and_feed.toml',
)
tests = files(
  'tests/invariants_test.cpp', 'tests/messages_test.cpp', 'tests/properties_test.cpp', 'tests/queries_test.cpp',
  'tests/reactions_test.cpp', 'tests/regions_test.cpp',
)
