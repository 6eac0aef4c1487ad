# What GraphQL and gRPC share in their tests: other people's clients, and a server for contracts without rules.
typed_modules = custom_target('typed_client_modules', kwargs: npm_modules, input: ['package.json', 'package-lock.json'])
mirror_server = executable('mirror_server', 'mirror_server.cpp', '../../grpc/interop_service.cpp', extra_files: 'contracts/clash.capnp',
  dependencies: [typed_dep, http_dep, schema_compatibility_dep, jemalloc_dep])
typed_arguments = [bv, meson.current_build_dir() / 'node_modules', mirror_server]
typed_test = {'depends': [typed_modules, bv, mirror_server], 'timeout': 400}
