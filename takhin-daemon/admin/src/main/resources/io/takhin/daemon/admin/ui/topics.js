/** The list of topics. */
import { CreateTopic } from './actions.js';
import { call } from './api.js';
import { callNodes, useCluster } from './cluster.js';
import { bytes, count, number } from './format.js';
import { Heading, Missing, Name } from './parts.js';
import { usePoll } from './poll.js';
import { List } from './table.js';

const { h } = preact;
const { useMemo } = preactHooks;

const TOPICS_MAX = 10_000;

/** Bytes per second by topic, from the counters of all nodes and those of the call before. */
async function readRates(signal, last) {
  const answers = await callNodes('metrics', () => ({ maxTopics: TOPICS_MAX }), signal);
  const counters = new Map(last?.counters);
  const rates = new Map();
  for (const { node, reply } of answers) {
    if (!reply) continue;
    const before = counters.get(node);
    const topics = new Map(reply.topics.map(topic => [topic.name, [topic.bytesIn, topic.bytesOut]]));
    counters.set(node, { atMs: reply.atMs, topics });
    if (!before) continue;
    const seconds = (reply.atMs - before.atMs) / 1000;
    for (const [name, [bytesIn, bytesOut]] of topics) {
      const [oldIn, oldOut] = before.topics.get(name) ?? [0, 0];
      const [sumIn, sumOut] = rates.get(name) ?? [0, 0];
      // A counter that is smaller than before started again, with its node or topic.
      const rate = (now, old) => (now < old ? now : now - old) / seconds;
      rates.set(name, [sumIn + rate(bytesIn, oldIn), sumOut + rate(bytesOut, oldOut)]);
    }
  }
  return { counters, rates: last ? rates : undefined };
}

const columnsWith = rates => {
  const rate = (topic, way) => rates?.get(topic.name)?.[way];
  return [
    {
      head: 'Topic',
      cell: topic => h('a', { href: '#/topics/' + encodeURIComponent(topic.name) }, h(Name, null, topic.name)),
      sort: topic => topic.name,
    },
    { head: 'Partitions', class: 'right wide w8', cell: topic => topic.partitions, sort: topic => topic.partitions },
    {
      head: 'Replicas',
      class: 'right wide w7',
      cell: topic => topic.replicationFactor,
      sort: topic => topic.replicationFactor,
    },
    {
      head: 'In sync',
      class: 'right w7',
      cell: ({ partitions, underReplicated, offline }) => {
        if (!offline && !underReplicated) return 'all';
        const text = offline ? `${offline} offline` : `${partitions - underReplicated} of ${partitions}`;
        return h('span', { class: 'problem' }, text);
      },
      sort: topic => topic.offline ?? topic.underReplicated ?? 0,
    },
    { head: 'Size', class: 'right w7', cell: topic => bytes(topic.sizeBytes), sort: topic => topic.sizeBytes },
    {
      head: 'In/s',
      class: 'right wide w5',
      cell: topic => number(rate(topic, 0)),
      sort: topic => rate(topic, 0) ?? 0,
    },
    {
      head: 'Out/s',
      class: 'right wide w5',
      cell: topic => number(rate(topic, 1)),
      sort: topic => rate(topic, 1) ?? 0,
    },
  ];
};

export function Topics() {
  const { cluster } = useCluster();
  const list = usePoll(
    'topics',
    signal => call('topic.list', {}, { signal }),
    data => data.topics.length,
  );
  const traffic = usePoll('rates', readRates, data => data.rates?.size ?? 0);
  const rates = traffic.data?.rates;
  const columns = useMemo(() => columnsWith(rates), [rates]);
  return [
    h(Heading, { words: ['topic', 'list'], action: h(CreateTopic) }, 'Topics'),
    h(List, { thing: 'topic', test: 'topic', columns, rows: list.data?.topics }),
    list.data?.incomplete &&
      h('p', { class: 'dim', 'data-test': 'refused' }, 'There are topics that you have no permission to see.'),
    h(Missing, { what: 'Topics', reading: list }),
    h(Missing, { what: 'Rates', reading: traffic }),
    list.data && h('p', { class: 'dim' }, 'Sizes are those on node ', cluster.nodeId, '.'),
  ];
}
