// kafkajs.js BOOTSTRAP TOPIC [pause]: what kafkajs does, a line for each feature;
// with pause, only transactions, the first of which pauses until a line arrives
const { once } = require('events')
const { Kafka, CompressionTypes, logLevel } = require('kafkajs')
const [bootstrap, topic, pause] = process.argv.slice(2)
const kafka = new Kafka({ brokers: bootstrap.split(','), logLevel: logLevel.NOTHING })
const check = (expected, found) => { if (JSON.stringify(expected) !== JSON.stringify(found)) throw new Error(`expected ${JSON.stringify(expected)}, found ${JSON.stringify(found)}`) }

// kafkajs leaves it to the application to retry offsets while their coordinator is loading
async function retried (action) {
  for (const end = Date.now() + 60000; ;) {
    try { return await action() } catch (e) { if (!e.retriable || Date.now() > end) throw e }
    await new Promise(resolve => setTimeout(resolve, 100))
  }
}

async function read (from, groupId, count) {
  const consumer = kafka.consumer({ groupId, maxWaitTimeInMs: 200 }) // disconnect() waits for the pending fetch
  await consumer.connect()
  await consumer.subscribe({ topic: from, fromBeginning: true })
  const values = []
  await new Promise((resolve, reject) => {
    setTimeout(() => reject(new Error(`only ${values}`)), 60000).unref()
    consumer.run({ eachMessage: async ({ message }) => { values.push(message.value.toString()); if (values.length === count) resolve() } })
  })
  await consumer.disconnect()
  return values
}

const features = {
  async admin () {
    const admin = kafka.admin()
    await admin.connect()
    await admin.createTopics({ topics: [{ topic, numPartitions: 1 }, { topic: `${topic}-out`, numPartitions: 3 }], waitForLeaders: true })
    await admin.disconnect()
  },
  async codecs () { // the others need packages of their own
    const producer = kafka.producer()
    await producer.connect()
    for (const codec of ['None', 'GZIP']) await producer.send({ topic, compression: CompressionTypes[codec], messages: [{ value: codec }] })
    await producer.disconnect()
  },
  async 'consumer groups' () { check(['None', 'GZIP'], await read(topic, `${topic}-group`, 2)) },
  async transactions () {
    const producer = kafka.producer({ transactionalId: topic, transactionTimeout: 300000, maxInFlightRequests: 1, idempotent: true })
    await producer.connect()
    const consumerGroupId = `${topic}-transactions`
    for (const i of [1, 2, 3]) {
      const transaction = await producer.transaction()
      // One by one: kafkajs loses messages of a partition that moves to a node which has already answered the others.
      for (const partition of [0, 1, 2]) await transaction.send({ topic: `${topic}-out`, messages: [{ value: `v${i}`, partition }] })
      if (pause && i === 1) {
        console.log('paused')
        await once(process.stdin, 'data')
      }
      await retried(() => transaction.sendOffsets({ consumerGroupId, topics: [{ topic, partitions: [{ partition: 0, offset: String(i) }] }] }))
      await (i === 2 ? transaction.abort() : transaction.commit())
    }
    await producer.disconnect()
    check(['v1', 'v1', 'v1', 'v3', 'v3', 'v3'], (await read(`${topic}-out`, `${topic}-reader`, 6)).sort())
  }
}

async function main () {
  console.log('version: ' + require('kafkajs/package.json').version)
  const chosen = pause ? { admin: features.admin, 'transactions over a leader kill': features.transactions } : features
  for (const [name, feature] of Object.entries(chosen)) {
    try { await feature(); console.log(`${name}: ok`) } catch (e) { console.log(`${name}: failed: ${e}`) }
  }
  process.exit(0)
}
main()
