# Partners' endpoints. Their rules: actors/domains/webhooks; who sends to them: protocols/webhook.
foreach name : ['endpoint', 'endpoints']
  schema_generated += custom_target('webhook-' + name + '.capnp', input: name + '.capnp', kwargs: contract)
endforeach
