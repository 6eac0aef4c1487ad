# What people are told, and how they want it. Their rules: actors/domains/notifications; who sends the letters: protocols/notifications.
foreach name : ['letter', 'letter_parts', 'outbox', 'recipient']
  schema_generated += custom_target(name + '.capnp', input: name + '.capnp', kwargs: contract)
endforeach
