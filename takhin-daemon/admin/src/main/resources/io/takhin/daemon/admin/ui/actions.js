/** The changes that the web UI can make. */
import { Action, invalid } from './action.js';
import { base64, utf8 } from './download.js';
import { bytes, count, printable, words } from './format.js';
import { Name } from './parts.js';
import { offsetSpec, option } from './query.js';
import { readRecord } from './stream.js';
import { Table } from './table.js';

const { h } = preact;

/** What fits into a request in base64. */
const RECORD_BYTES_MAX = 700 << 10;

const linesOf = text => text.split('\n').filter(line => line.trim());

/** The lines of a field, without the spaces around them and around their first equals sign. */
const entries = text => linesOf(text).map(line => line.trim().replace(/\s*=\s*/, '='));

/** Parses lines of NAME=VALUE. */
const pairs = text =>
  entries(text).map(line => {
    const at = line.indexOf('=');
    if (at < 1) throw invalid(`invalid line "${line}": expected NAME=VALUE`);
    return [line.slice(0, at), line.slice(at + 1)];
  });

const configsOf = text => {
  const all = pairs(text);
  const twice = all.find(([name], at) => all.findIndex(([other]) => other === name) < at);
  if (twice) throw invalid(`config ${twice[0]} is given more than once`);
  return Object.fromEntries(all);
};

const each = (name, text) => entries(text).flatMap(line => option(name, line));
const given = (name, value) => (value ? option(name, value) : []);
const numberOf = text => (text ? Number(text) : undefined);

/** The request that writes a record of bytes. */
function writing(topic, partition, { key, value, headers }) {
  const size = [key, value, ...headers.flat()].reduce((sum, part) => sum + (part?.length ?? 0), 0);
  if (size > RECORD_BYTES_MAX) throw invalid(`the record is larger than ${bytes(RECORD_BYTES_MAX)}; use the command`);
  const encoded = data => (data ? base64(data) : undefined);
  return {
    topic,
    partition: numberOf(partition),
    key: encoded(key),
    value: encoded(value),
    headers: headers.map(([name, data]) => {
      if (utf8(name) === null) throw invalid('the name of a header is not UTF-8; use the command');
      return { name: utf8(name), value: encoded(data) };
    }),
  };
}

const written = ({ dryRun, partition, offset, bytes: size }, { topic, value }) =>
  h(
    'p',
    null,
    `${dryRun ? 'Appends' : 'Appended'} ${value === undefined ? 'a tombstone' : 'a record'} of ${bytes(size)} `,
    `to partition ${partition} of ${topic}${dryRun ? '' : ', at offset ' + offset}.`,
  );

export const Produce = ({ topic, onDone }) =>
  h(Action, {
    test: 'produce',
    label: 'Produce',
    title: 'Produce a record to ' + topic,
    method: 'record.write',
    initial: { key: '', value: '', tombstone: false, headers: '', partition: '' },
    form: (field, { tombstone }) => [
      field.text('key', 'Key', { placeholder: 'none' }),
      field.lines('value', 'Value', { rows: 6, disabled: tombstone }),
      field.check('tombstone', 'No value (a tombstone)'),
      field.lines('headers', 'Headers', { rows: 2, placeholder: 'NAME=VALUE, one per line' }),
      field.digits('partition', 'Partition', { placeholder: 'by key' }),
      h('p', { class: 'dim' }, "Keys are hashed as by Kafka's Java client. librdkafka chooses other partitions by default."),
    ],
    request: ({ key, value, tombstone, headers, partition }) => {
      const encode = text => new TextEncoder().encode(text);
      return writing(topic, partition, {
        key: key ? encode(key) : null,
        value: tombstone ? null : encode(value),
        headers: pairs(headers).map(pair => pair.map(encode)),
      });
    },
    command: ({ key, value, tombstone, headers, partition }) => {
      const line = value && !tombstone && !value.includes('\n');
      return {
        input: [['printf', '%s\\n', line ? value : JSON.stringify({ value: tombstone ? null : { utf8: value } })]],
        words: words(
          'produce',
          topic,
          ...(line ? [] : ['-f', 'jsonl']),
          ...given('-k', key),
          ...each('-H', headers),
          ...given('-p', partition),
        ),
      };
    },
    effect: written,
    onDone,
  });

/** In its own topic a record stays in its partition: its producer may choose partitions by another hash of the key. */
const resentTo = (topic, record, values) => values.partition || (values.topic === topic ? String(record.partition) : '');

export const Resend = ({ topic, record }) =>
  h(Action, {
    test: 'resend',
    label: 'Resend',
    title: `Resend record ${record.partition}:${record.offset} of ${topic}`,
    method: 'record.write',
    initial: { topic, partition: '' },
    form: (field, values) => [
      h('p', { class: 'dim' }, 'The copy has the same key, value and headers, and the present time.'),
      field.text('topic', 'To topic', { required: true }),
      field.digits('partition', 'Partition', { placeholder: values.topic === topic ? 'the same' : 'by key' }),
    ],
    request: async values => writing(values.topic, resentTo(topic, record, values), await readRecord(topic, record)),
    command: values => {
      const range = ['-p', record.partition, '--from', record.offset, '--to', record.offset + 1].map(String);
      return {
        input: [
          ['takhin', ...words('consume', topic, ...range, '-o', 'jsonl')],
          ['jq', '-c', 'del(.timestamp)'],
        ],
        words: words('produce', values.topic, '-f', 'jsonl', ...given('-p', resentTo(topic, record, values))),
      };
    },
    effect: written,
  });

const MOVED = [
  { head: 'Partition', cell: ({ topic, partition }) => h(Name, null, `${topic}:${partition}`) },
  { head: 'Before', class: 'right w7', cell: ({ before }) => before ?? '-' },
  { head: 'After', class: 'right w7', cell: ({ after }) => after },
];

/** How many offsets are read again. The node reports those that are skipped. */
function repeated(partitions) {
  const offsets = partitions.reduce((all, { before, after }) => all + Math.max(0, (before ?? after) - after), 0);
  return offsets > 0 && h('p', null, `The consumer group reads ${count(offsets, 'offset')} again.`);
}

const MOVED_MAX = 100;

export const Seek = ({ name }) =>
  h(Action, {
    test: 'seek',
    label: 'Move offsets',
    title: 'Move the offsets of ' + printable(name),
    method: 'group.seek',
    initial: { to: 'start', offset: '', time: '', shift: '', topic: '', partition: '' },
    form: (field, { to }) => [
      h('p', { class: 'dim' }, 'Stop its consumers first.'),
      field.select('to', 'To', ['start', 'end', 'offset', 'time', 'shift']),
      to === 'end' && h('p', { class: 'dim' }, 'Records that arrive after the preview are skipped as well.'),
      to === 'offset' && field.digits('offset', 'Offset', { required: true }),
      to === 'time' && field.time('time', 'Time'),
      to === 'shift' && field.text('shift', 'By', { required: true, pattern: '-?[0-9]{1,15}', placeholder: '1, -100' }),
      field.text('topic', 'Topic', { placeholder: 'all with committed offsets' }),
      field.digits('partition', 'Partition', { placeholder: 'all' }),
    ],
    request: ({ to, offset, time, shift, topic, partition }) => ({
      name,
      topics: topic ? [topic] : [],
      partitions: partition ? [Number(partition)] : [],
      ...(to === 'shift' ? { to: 'end', shiftBy: Number(shift) } : { to: offsetSpec(to, offset, time) }),
    }),
    command: ({ to, offset, time, shift, topic, partition }) => ({
      words: words(
        'group seek',
        name,
        ...(to === 'shift' ? option('--shift-by', shift) : ['--to', offsetSpec(to, offset, time).replace('@', '')]),
        ...given('-t', topic),
        ...given('-p', partition),
      ),
    }),
    effect: ({ partitions }) => [
      repeated(partitions),
      h(Table, {
        label: 'Offsets',
        test: 'moved',
        columns: MOVED,
        rows: partitions.slice(0, MOVED_MAX),
        rowKey: ({ topic, partition }) => `${topic}:${partition}`,
      }),
      partitions.length > MOVED_MAX && h('p', null, 'And ' + count(partitions.length - MOVED_MAX, 'more partition')),
    ],
  });

const CONFIG_LINES = { placeholder: 'retention.ms=7d\ncleanup.policy=compact' };

export const CreateTopic = () =>
  h(Action, {
    test: 'create',
    label: 'Create',
    title: 'Create a topic',
    method: 'topic.create',
    initial: { name: '', partitions: '', replicas: '', configs: '' },
    form: field => [
      field.text('name', 'Name', { required: true }),
      field.digits('partitions', 'Partitions', { placeholder: 'default', pattern: '[1-9][0-9]{0,8}' }),
      field.digits('replicas', 'Replication factor', { placeholder: 'default', pattern: '[1-9][0-9]{0,3}' }),
      field.lines('configs', 'Configs', CONFIG_LINES),
    ],
    request: ({ name, partitions, replicas, configs }) => ({
      name,
      partitions: numberOf(partitions),
      replicationFactor: numberOf(replicas),
      configs: configsOf(configs),
    }),
    command: ({ name, partitions, replicas, configs }) => ({
      words: words('topic create', name || 'NAME', ...given('-p', partitions), ...given('-r', replicas), ...each('-c', configs)),
    }),
    effect: ({ dryRun, topic: { name, partitions, replicationFactor } }) =>
      h(
        'p',
        null,
        dryRun ? ['Creates ', name] : ['Created ', h('a', { href: '#/topics/' + encodeURIComponent(name) }, name)],
        ` with ${count(partitions, 'partition')} and the replication factor ${replicationFactor}.`,
      ),
  });

const DIFFERENCES = [
  { head: 'Config', class: 'half', cell: ({ name }) => name },
  { head: 'Before', cell: ({ before }) => printable(before ?? 'default') },
  { head: 'After', cell: ({ after }) => printable(after ?? 'default') },
];

export const AlterTopic = ({ name }) =>
  h(Action, {
    test: 'alter',
    label: 'Change',
    title: 'Change the configs of ' + name,
    method: 'topic.alter',
    initial: { set: '', remove: '' },
    form: field => [
      field.lines('set', 'Set', CONFIG_LINES),
      field.lines('remove', 'Reset to the default', { rows: 2, placeholder: 'NAME, one per line' }),
    ],
    request: ({ set, remove }) => ({
      name,
      set: configsOf(set),
      remove: entries(remove),
    }),
    command: ({ set, remove }) => ({ words: words('topic alter', name, ...each('-c', set), ...each('--remove', remove)) }),
    effect: ({ configs }) =>
      h(Table, { label: 'Changes', test: 'difference', wrap: true, columns: DIFFERENCES, rows: configs, rowKey: config => config.name }),
  });

export const AddPartitions = ({ name, partitions }) =>
  h(Action, {
    test: 'add-partitions',
    label: 'Add',
    title: 'Add partitions to ' + name,
    method: 'topic.add-partitions',
    initial: { total: String(partitions + 1) },
    form: field => field.digits('total', 'Partitions afterwards', { required: true, pattern: '[1-9][0-9]{0,8}' }),
    request: ({ total }) => ({ name, total: Number(total) }),
    command: ({ total }) => ({ words: words('topic add-partitions', name, '--total', total) }),
    effect: ({ before, after }) => h('p', null, `From ${before} to ${count(after, 'partition')}. They can't be removed again.`),
  });

export const EmptyTopic = ({ name, onDone }) =>
  h(Action, {
    test: 'empty',
    label: 'Empty',
    title: 'Delete all records of ' + name,
    deletes: 'Delete the records',
    method: 'topic.trim',
    request: () => ({ name, to: 'end' }),
    command: () => ({ words: words('topic trim', name, '--to', 'end') }),
    parts: reply => reply.partitions,
    spares: true,
    confirmed: async (send, _, { id, partitions: planned }) => {
      const partitions = [];
      for (const { partition, after } of planned.filter(each => each.after > each.before)) {
        const reply = await send({ name, id, partitions: [partition], to: String(after) }).catch(error => {
          throw Object.assign(error, partitions.length && { applied: 'unknown' });
        });
        partitions.push(...reply.partitions);
      }
      return { partitions };
    },
    effect: ({ dryRun, partitions }) =>
      !dryRun && h('p', null, `Deleted ${count(partitions.reduce((sum, each) => sum + each.after - each.before, 0), 'record')}.`),
    onDone,
  });

export const DeleteTopic = ({ name }) =>
  h(Action, {
    test: 'delete',
    label: 'Delete',
    title: 'Delete topic ' + name,
    deletes: 'Delete the topic',
    leaveTo: '#/topics',
    method: 'topic.delete',
    request: () => ({ names: [name] }),
    command: () => ({ words: words('topic delete', name) }),
    parts: reply => reply.topics,
    confirmed: (send, body, { topics: [{ id }] }) => send({ ...body, ids: { [name]: id } }),
    effect: ({ dryRun, topics: [{ partitions, sizeBytes }] }) =>
      h('p', null, `${dryRun ? 'Deletes' : 'Deleted'} the topic (${count(partitions, 'partition')}, ${bytes(sizeBytes)}).`),
  });

export const DeleteGroup = ({ name }) =>
  h(Action, {
    test: 'delete',
    label: 'Delete',
    title: 'Delete group ' + printable(name),
    deletes: 'Delete the group',
    leaveTo: '#/groups',
    method: 'group.delete',
    request: () => ({ names: [name] }),
    command: () => ({ words: words('group delete', name) }),
    parts: reply => reply.groups,
    effect: ({ dryRun }) => h('p', null, `${dryRun ? 'Deletes' : 'Deleted'} the group and its offsets.`),
  });
