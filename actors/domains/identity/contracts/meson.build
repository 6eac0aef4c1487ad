# Whom the node's own provider knows, and what is told of access. Their rules: actors/domains/identity; who sends their commands: protocols/access.
foreach name : ['apikey', 'audit', 'client', 'directory', 'grant', 'issuer', 'login', 'person', 'why']
  schema_generated += custom_target(name + '.capnp', input: name + '.capnp', kwargs: contract)
endforeach
