# The durable state of connections to message brokers. protocols/connector does the work.
aggregates = ['connector']
subdir('contracts')

sources = files('views/connector_list.cpp', 'domain.cpp')
