# Web applications on HTTP's port. bundle/ builds their files.
http_sources += files('application.cpp', 'files.cpp', 'page_endpoint.cpp', 'selection.cpp')

sources = files('protocol.cpp')
