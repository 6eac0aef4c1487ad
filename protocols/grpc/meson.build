# Any aggregate over gRPC.
typed_sources += files(
  'contract_methods.cpp', 'events.cpp', 'health.cpp', 'manual.cpp', 'reflection.cpp', 'service.cpp',
  'calls/call.cpp', 'calls/framing.cpp', 'calls/methods.cpp', 'calls/outflow.cpp', 'calls/status.cpp',
  'proto/data_messages.cpp', 'proto/descriptor.cpp', 'proto/model.cpp', 'proto/services.cpp',
  'proto/standard_files.cpp', 'proto/text.cpp',
  'protobuf/codec_read.cpp', 'protobuf/codec_write.cpp', 'protobuf/wire.cpp',
)

sources = files('protocol.cpp')
