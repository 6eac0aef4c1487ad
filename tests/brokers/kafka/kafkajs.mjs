// node kafkajs.mjs BROKERS create TOPIC PARTITIONS
// node kafkajs.mjs BROKERS produce TOPIC     reads [{key, value, headers}] and uses the Java client's partitioner
// node kafkajs.mjs BROKERS consume TOPIC COUNT     prints [{partition, key, value, headers}]
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";

const { Kafka, Partitioners, logLevel } = createRequire(`${process.env.KAFKA_MODULES}/`)("kafkajs");
const [brokers, action, topic, count] = process.argv.slice(2);
const kafka = new Kafka({ brokers: brokers.split(","), logLevel: logLevel.NOTHING });

if (action === "create") {
  const admin = kafka.admin();
  await admin.connect();
  await admin.createTopics({ topics: [{ topic, numPartitions: Number(count) }] });
  await admin.disconnect();
} else if (action === "produce") {
  const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
  await producer.connect();
  await producer.send({ topic, messages: JSON.parse(readFileSync(0, "utf8")) });
  await producer.disconnect();
} else {
  const consumer = kafka.consumer({ groupId: `${topic}-kafkajs`, maxWaitTimeInMs: 100 });
  await consumer.connect();
  await consumer.subscribe({ topic, fromBeginning: true });
  const records = [];
  await new Promise((resolve, reject) => {
    const eachMessage = async ({ partition, message }) => {
      const headers = Object.fromEntries(Object.entries(message.headers).map(([name, value]) => [name, String(value)]));
      records.push({ partition, key: String(message.key), value: String(message.value), headers });
      if (records.length === Number(count)) resolve();
    };
    consumer.run({ eachMessage }).catch(reject);
  });
  await consumer.disconnect();
  console.log(JSON.stringify(records));
}
