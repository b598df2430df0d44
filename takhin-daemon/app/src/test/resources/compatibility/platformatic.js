// platformatic.js BOOTSTRAP TOPIC: what @platformatic/kafka does, a line for each feature
const [bootstrap, topic] = process.argv.slice(2)
const check = (expected, found) => { if (JSON.stringify(expected) !== JSON.stringify(found)) throw new Error(`expected ${JSON.stringify(expected)}, found ${JSON.stringify(found)}`) }
const CODECS = ['none', 'gzip', 'snappy', 'lz4']

async function main () {
  const { Admin, Consumer, Producer, stringDeserializers, stringSerializers } = await import(require.resolve('@platformatic/kafka'))
  const base = { clientId: 'test', bootstrapBrokers: bootstrap.split(',') }

  async function read (from, count, options, each = async () => {}) {
    const consumer = new Consumer({ ...base, deserializers: stringDeserializers, maxWaitTime: 200, ...options }) // close() waits for the pending fetch
    const stream = await consumer.consume({ topics: [from], mode: 'committed', fallbackMode: 'earliest', autocommit: false, isolationLevel: 1 })
    const values = []
    const late = setTimeout(() => stream.destroy(new Error(`only ${values}`)), 60000)
    for await (const message of stream) {
      values.push(message.value)
      await each(message, consumer)
      if (values.length === count) break
    }
    clearTimeout(late)
    await consumer.close(true)
    return values
  }

  const groups = async options => {
    check(CODECS, await read(topic, CODECS.length, options, message => message.commit()))
    const consumer = new Consumer({ ...base, groupId: options.groupId })
    check(String(CODECS.length), String((await consumer.listCommittedOffsets({ topics: [{ topic, partitions: [0] }] })).get(topic)[0]))
    await consumer.close(true)
  }

  const features = {
    async admin () {
      const admin = new Admin(base)
      await admin.createTopics({ topics: [topic, `${topic}-out`], partitions: 1, replicas: -1 })
      check(true, (await admin.listTopics()).includes(topic))
      await admin.close()
    },
    async codecs () {
      const producer = new Producer({ ...base, serializers: stringSerializers })
      for (const compression of CODECS) await producer.send({ compression, messages: [{ topic, value: compression }] })
      await producer.close()
    },
    'consumer groups': () => groups({ groupId: `${topic}-group` }),
    'consumer groups (KIP-848)': () => groups({ groupId: `${topic}-consumer`, groupProtocol: 'consumer' }),
    async transactions () {
      const producer = new Producer({ ...base, serializers: stringSerializers, idempotent: true, transactionalId: topic })
      await read(topic, 3, { groupId: `${topic}-transactions` }, async (message, consumer) => {
        const transaction = await producer.beginTransaction()
        await transaction.addConsumer(consumer)
        await transaction.send({ messages: [{ topic: `${topic}-out`, value: message.value }] })
        await transaction.addOffset(message)
        await (message.value === 'gzip' ? transaction.abort() : transaction.commit())
      })
      await producer.close()
      check(['none', 'snappy'], await read(`${topic}-out`, 2, { groupId: `${topic}-reader` }))
    }
  }

  console.log('version: ' + require('fs').readFileSync(require.resolve('@platformatic/kafka').replace(/dist.*/, 'package.json'), 'utf8').match(/"version": "(.*)"/)[1])
  for (const [name, feature] of Object.entries(features)) {
    try { await feature(); console.log(`${name}: ok`) } catch (e) { console.log(`${name}: failed: ${e} ${e.errors ?? ''}`) }
  }
  process.exit(0)
}
main()
