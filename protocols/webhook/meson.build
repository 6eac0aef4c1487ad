# Events to partners, by Standard Webhooks. courier/ adapts the delivery worker of protocols/connector.
access_sources += files(
  'desk.cpp', 'lag.cpp', 'maker_check.cpp', 'office.cpp', 'roster.cpp', 'signer.cpp', 'vetting.cpp',
  'courier/courier.cpp',
)

sources = files('protocol.cpp')
