// The clients for Node.js: clients.cjs URL write|read confluent|kafkajs. Records are lines of FORMAT HEX on stdout and stdin.
const [url, action, library] = process.argv.slice(2)
const AVRO = JSON.stringify({ name: 'shop.Order', type: 'record', fields: [{ type: 'string', name: 'item' }] })
const JSON_SCHEMA = JSON.stringify({ type: 'object', title: 'Order', properties: { item: { type: 'string' } } })
const PROTO = 'syntax = "proto3"; package shop; message Order { string item = 1; }'

function confluent() {
  const api = require('@confluentinc/schemaregistry')
  const { create, createFileRegistry } = require('@bufbuild/protobuf')
  const { FileDescriptorProtoSchema } = require('@bufbuild/protobuf/wkt')
  const client = api.SchemaRegistryClient.newClient({ baseURLs: url.split(',') })
  const VALUE = api.SerdeType.VALUE
  const readers = { avro: api.AvroDeserializer, json: api.JsonDeserializer, protobuf: api.ProtobufDeserializer }
  return {
    async write(form, value) {
      if (form === 'protobuf') {
        const file = create(FileDescriptorProtoSchema, {
          name: 'order.proto', package: 'shop', syntax: 'proto3',
          messageType: [{ name: 'Order', field: [{ name: 'item', jsonName: 'item', number: 1, type: 9, label: 1 }] }],
        })
        const type = createFileRegistry(file, () => undefined).getMessage('shop.Order')
        const writer = new api.ProtobufSerializer(client, VALUE, { autoRegisterSchemas: true })
        writer.registry.add(type)
        return writer.serialize(form, create(type, value))
      }
      const [Writer, schemaType, schema] = form === 'avro' ? [api.AvroSerializer, 'AVRO', AVRO] : [api.JsonSerializer, 'JSON', JSON_SCHEMA]
      await client.register(`${form}-value`, { schemaType, schema }, false)
      return new Writer(client, VALUE, { useLatestVersion: true }).serialize(form, value)
    },
    read: (form, data) => new readers[form](client, VALUE, {}).deserialize(form, data),
  }
}

function kafkajs() {
  const { SchemaRegistry } = require('@kafkajs/confluent-schema-registry')
  const client = new SchemaRegistry({ host: url.split(',')[0] })
  const schemas = { avro: JSON.stringify({ ...JSON.parse(AVRO), name: 'Order', namespace: 'shop' }), json: JSON_SCHEMA, protobuf: PROTO }
  return {
    async write(form, value) {
      const { id } = await client.register({ type: form.toUpperCase(), schema: schemas[form] }, { subject: `${form}-value` })
      return client.encode(id, value)
    },
    read: (_, data) => client.decode(data),
  }
}

async function main() {
  const client = { confluent, kafkajs }[library]()
  if (action === 'write') {
    for (const form of ['avro', 'json', 'protobuf']) {
      console.log(form, (await client.write(form, { item: library })).toString('hex'))
    }
  } else {
    for (const line of require('fs').readFileSync(0, 'utf8').trim().split('\n')) {
      const [form, data] = line.split(' ')
      console.log(form, (await client.read(form, Buffer.from(data, 'hex'))).item)
    }
  }
}

main().then(() => process.exit(0), error => { console.error(error); process.exit(1) })
