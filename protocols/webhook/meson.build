# Events to partners, by Standard Webhooks. courier/ is free of sockets, threads and clocks.
webhook_needs = [edge_dep, http_guard_dep, access_dep]
webhook_dep = declare_dependency(dependencies: webhook_needs, link_with: static_library('bv_webhook',
  'courier/beginnings.cpp', 'courier/courier.cpp', 'courier/mailbag.cpp', 'courier/track.cpp', 'desk.cpp', 'office.cpp', 'roster.cpp', 'signer.cpp', 'vetting.cpp',
  include_directories: root_inc, dependencies: webhook_needs))

sources = files('protocol.cpp')
needs = webhook_dep
