# Any aggregate over gRPC. What contracts are in protobuf needs no server: `bv proto` has it too.
proto_dep = declare_dependency(include_directories: root_inc, dependencies: schema_names_dep, link_with: static_library('bv_proto',
  'protobuf/codec_read.cpp', 'protobuf/codec_write.cpp', 'protobuf/wire.cpp',
  'proto/data_messages.cpp', 'proto/descriptor.cpp', 'proto/model.cpp', 'proto/services.cpp', 'proto/standard_files.cpp', 'proto/text.cpp',
  include_directories: root_inc, dependencies: schema_names_dep))

grpc_lib = static_library('bv_grpc', 'calls/call.cpp', 'calls/framing.cpp', 'calls/methods.cpp', 'calls/outflow.cpp', 'calls/status.cpp',
  'contract_methods.cpp', 'events.cpp', 'health.cpp', 'manual.cpp', 'reflection.cpp', 'service.cpp',
  include_directories: root_inc, dependencies: [typed_dep, proto_dep])
grpc_dep = declare_dependency(link_with: grpc_lib, include_directories: root_inc, dependencies: [typed_dep, proto_dep])

sources = files('protocol.cpp')
needs = grpc_dep
