# The SDK for remote handlers. The TypeScript files are the parts of one module, in this order.
cli_sources += files('typescript_handler.cpp')
cli_sources += custom_target('handler_sdk', output: 'typescript_handler_runtime.cpp',
  input: ['values.ts', 'scopes.ts', 'determinism.ts', 'aggregates.ts', 'calls.ts', 'run.ts', 'sagas.ts', 'code_steps.ts', 'views.ts',
    'server.ts'],
  command: [find_program('python3'), files('../sdk/embed.py'), '@OUTPUT@', 'typescript_handler_runtime', '@INPUT@'])
