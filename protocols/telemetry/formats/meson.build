telemetry_formats_sources = files(
  'json_fields.cpp', 'json_records.cpp', 'line_protocol.cpp', 'payload.cpp', 'point_writer.cpp', 'profile_message.cpp',
  'profiles.cpp', 'senml.cpp', 'values.cpp',
)
telemetry_formats_dep = declare_dependency(dependencies: schema_dep,
  link_with: static_library('telemetry_formats', telemetry_formats_sources, dependencies: schema_dep))
