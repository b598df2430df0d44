/** The list of consumer groups, and transactions that are open for long. */
import { call } from './api.js';
import { callNodes } from './cluster.js';
import { clock, count, number, printable, span, words } from './format.js';
import { Heading, Missing, Name, Section, Silent } from './parts.js';
import { settled, usePoll } from './poll.js';
import { List, Table } from './table.js';

const { h } = preact;
const { useMemo } = preactHooks;

/** Shorter transactions are normal. */
const LONG_MS = 10_000;

/** The lag of each consumer group, as its coordinator measured it last. */
async function readLags(signal) {
  const answers = await callNodes('metrics', () => ({ maxTopics: 1 }), signal);
  const lags = new Map();
  const leftOut = answers.reduce((sum, { reply }) => sum + (reply?.consumerLagLeftOut ?? 0), 0);
  for (const { reply } of answers) {
    for (const { group, records, ageMs } of reply?.consumerLag ?? []) {
      const { records: sum = 0, ageMs: oldest = 0 } = lags.get(group) ?? {};
      lags.set(group, { records: sum + records, ageMs: Math.max(oldest, ageMs) });
    }
  }
  return { lags, leftOut };
}

async function readTransactions(signal) {
  const answers = await callNodes('transaction.list', () => ({}), signal);
  const transactions = answers.flatMap(({ reply }) => reply?.transactions ?? []);
  return { answers, transactions: transactions.sort((a, b) => a.startedAtMs - b.startedAtMs) };
}

const TRANSACTIONS = [
  { head: 'Transaction', cell: transaction => h(Name, null, transaction.id) },
  { head: 'State', class: 'wide w8', cell: transaction => transaction.state },
  { head: 'Open since', class: 'w7', cell: transaction => clock(transaction.startedAtMs) },
  { head: 'Timeout', class: 'right w5', cell: transaction => span(transaction.timeoutMs) },
  {
    head: 'Partitions',
    class: 'wide',
    cell: transaction => transaction.partitions.map(({ topic, partition }) => `${topic}:${partition}`).join(', '),
  },
];

function Transactions() {
  const reading = usePoll('transactions', readTransactions);
  const long = (reading.data?.transactions ?? []).filter(({ startedAtMs }) => Date.now() - startedAtMs >= LONG_MS);
  const [first] = long.flatMap(transaction => transaction.partitions);
  return h(
    Section,
    {
      id: 'transactions',
      title: 'Long transactions',
      words: first && words('topic describe', first.topic, '-o', 'wide'),
    },
    reading.data &&
      !long.length &&
      h('p', { class: 'dim' }, `No transaction has been open for more than ${span(LONG_MS)}.`),
    long.length > 0 && [
      h('p', { class: 'dim' }, 'Read-committed consumers wait for them at the last stable offset.'),
      h(Table, {
        label: 'Long transactions',
        test: 'transaction',
        columns: TRANSACTIONS,
        rows: long,
        rowKey: transaction => transaction.id,
      }),
    ],
    h(Missing, { what: 'Transactions', reading }),
    h(Silent, { what: 'transactions', answers: reading.data?.answers }),
  );
}

const columnsWith = lags => {
  const lag = group => lags?.get(group.name);
  return [
    {
      head: 'Consumer group',
      cell: group => h('a', { href: '#/groups/' + encodeURIComponent(group.name) }, h(Name, null, group.name)),
      sort: group => group.name,
    },
    { head: 'State', class: 'w10', cell: group => printable(group.state), sort: group => group.state },
    {
      head: 'Lag',
      class: 'right w5',
      cell: group => number(lag(group)?.records),
      sort: group => lag(group)?.records ?? -1,
    },
    {
      head: 'Oldest',
      class: 'right wide w7',
      cell: group => (lag(group)?.records ? span(lag(group).ageMs) : '-'),
      sort: group => lag(group)?.ageMs ?? -1,
    },
    { head: 'Protocol', class: 'wide w8', cell: group => group.protocol, sort: group => group.protocol },
    { head: 'Coordinator', class: 'right wide w9', cell: group => group.coordinator, sort: group => group.coordinator },
  ];
};

export function Groups() {
  const list = usePoll(
    'groups',
    signal => call('group.list', {}, { signal }),
    data => data.groups.length,
  );
  const lags = usePoll('lags', readLags, data => data.lags.size);
  const columns = useMemo(() => columnsWith(lags.data?.lags), [lags.data]);
  return [
    h(Heading, { words: ['group', 'list'] }, 'Consumer groups'),
    h(List, { thing: 'consumer group', test: 'group', columns, rows: settled(lags) ? list.data?.groups : undefined }),
    lags.data?.leftOut > 0 &&
      h(
        'p',
        { class: 'dim' },
        `This list omits the smallest lags, of ${count(lags.data.leftOut, 'pair')} of consumer group and topic. `,
        'The view of a consumer group has all of its lag.',
      ),
    h(Missing, { what: 'Consumer groups', reading: list }),
    h(Missing, { what: 'Lag', reading: lags }),
    settled(list, lags) && h(Transactions),
  ];
}
