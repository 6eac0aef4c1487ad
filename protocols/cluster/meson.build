# The links between the nodes of a cluster, and the certificates that they are made with.
caf_net_sources += files(
  'address.cpp', 'certificate_watch.cpp', 'connection.cpp', 'credit_account.cpp', 'dialed_link.cpp', 'doorman.cpp',
  'link_actor.cpp', 'link_directory.cpp', 'link_world.cpp', 'links.cpp', 'quiet_log.cpp',
  'certificates/certificate_facts.cpp', 'certificates/certificates.cpp', 'certificates/whole_file.cpp',
  'channel/channel.cpp', 'channel/credentials.cpp', 'channel/frame.cpp', 'channel/introduction.cpp',
  'channel/outbox.cpp', 'channel/status.cpp', 'channel/tls_session.cpp', 'channel/wire.cpp',
  'legacy_link.cpp',
)
