# Debian's Python is the one that has pika.
foreach name : ['connectors_test', 'faults_test']
  test('amqp ' + name, find_program('/usr/bin/python3'), args: files(name + '.py'), suite: 'brokers', env: broker_environment, depends: bv,
    timeout: 1800)
endforeach
