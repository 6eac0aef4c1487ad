# Debian's Python is the one that has pika.
foreach version : ['3', '4']
  foreach name : ['connectors_test', 'faults_test', 'redelivery_test']
    test('amqp ' + name + ' on RabbitMQ ' + version, find_program('/usr/bin/python3'), args: files(name + '.py'), suite: 'brokers',
      env: broker_environment + {'BV_RABBITMQ_VERSION': version}, depends: bv, timeout: 1800)
  endforeach
endforeach
