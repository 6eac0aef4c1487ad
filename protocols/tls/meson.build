# What all who speak TLS share, and the table [tls].
tls_lib = static_library('bv_tls', 'openssl.cpp', 'server_certificate.cpp', 'watched_files.cpp',
  include_directories: root_inc, dependencies: [schema_dep, openssl_dep])
tls_dep = declare_dependency(link_with: tls_lib, include_directories: root_inc, dependencies: [schema_dep, openssl_dep])

sources = files('protocol.cpp')
needs = tls_dep
tests = files('tests/protocol_test.cpp')
