# What all who speak TLS share, and the table [tls].
client_sources += files('client_identity.cpp', 'openssl.cpp', 'server_certificate.cpp', 'system_authorities.cpp', 'watched_files.cpp')
http_sources += files('port.cpp')

sources = files('protocol.cpp')
tests = files('tests/protocol_test.cpp', 'tests/system_authorities_test.cpp')
