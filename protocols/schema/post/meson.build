# What people are told, and how they want it. Their rules: actors/domains/post; who sends the letters: protocols/post.
foreach name : ['letter', 'letter_parts', 'outbox', 'recipient']
  schema_generated += custom_target(name + '.capnp', input: name + '.capnp', kwargs: contract)
endforeach
