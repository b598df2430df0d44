/** The state of the continuous backup. */
import { callNodes } from './cluster.js';
import { bytes, clock, count, printable, span } from './format.js';
import { Command, Facts, Heading, Missing, Name, Section, Silent } from './parts.js';
import { usePoll } from './poll.js';
import { Table } from './table.js';

const { h } = preact;

const problem = text => h('span', { class: 'problem' }, printable(text));

const NODES = [
  { head: 'Node', class: 'w4', cell: ({ node }) => h(Name, null, node) },
  { head: 'Rate', class: 'right w7', cell: ({ reply: { backup } }) => backup && bytes(backup.bytesPerSecond) + '/s' },
  { head: 'Stored', class: 'right w7', cell: ({ reply: { backup } }) => backup && bytes(backup.storedBytes) },
  {
    head: 'Problem',
    cell: ({ reply: { backup } }) =>
      !backup ? problem('backup.url is not set') : backup.problem ? problem(backup.problem) : 'none',
  },
];

const GAPS = [
  { head: 'Topic', cell: gap => h(Name, null, gap.topic || 'unknown') },
  { head: 'Cause', cell: gap => gap.cause },
  { head: 'Offsets', class: 'right wide w7', cell: gap => gap.records },
  { head: 'Between', cell: gap => `${clock(gap.sinceMs)} and ${clock(gap.untilMs)}` },
];

function facts({ url, progress }) {
  const { ageMs, restorePointMs, pendingBytes, keyId, checkedMs, rehearsedMs, otherTimelines } = progress;
  return [
    ['Newest restore point', ageMs < 0 ? problem('none') : `${clock(restorePointMs)} (${span(ageMs)} ago)`],
    ['Still to store', bytes(pendingBytes)],
    ['Stored in', printable(url)],
    ['Encrypted', !keyId ? '-' : keyId === 'plain' ? 'no' : 'with key ' + keyId],
    ['Store checked', checkedMs ? clock(checkedMs) : 'not yet'],
    ['Restore rehearsed', rehearsedMs ? clock(rehearsedMs) : 'never'],
    ...(otherTimelines ? [['Timelines', `${progress.writer}, and ${count(otherTimelines, 'other')}`]] : []),
  ];
}

export function Backup() {
  const reading = usePoll('backup', signal => callNodes('metrics', () => ({ maxTopics: 1 }), signal));
  const rows = reading.data?.filter(({ reply }) => reply) ?? [];
  const storing = rows.filter(({ reply }) => reply.backup);
  // The writer has the current state. The other nodes report what they last received from it.
  const backup = (storing.find(({ node, reply }) => node === String(reply.backup.progress.node)) ?? storing[0])?.reply
    .backup;
  const gaps = backup?.progress.gaps ?? [];
  return [
    h(Heading, { words: ['backup', 'status'] }, 'Backup'),
    h(Missing, { what: 'Backup', reading }),
    reading.data &&
      !backup &&
      h('p', { 'data-test': 'no-backup' }, 'No node stores a backup. Set backup.url in the configuration of all nodes.'),
    backup && [
      h(Facts, { facts: facts(backup) }),
      h(Command, { words: ['backup', 'list', backup.url], does: 'All restore points' }),
      h(Command, { words: ['backup', 'verify', backup.url, '--restore'], does: 'Rehearse a restore' }),
      h(
        Section,
        { id: 'backup-nodes', title: 'Nodes' },
        h(Table, { label: 'Nodes', test: 'backup-node', wrap: true, columns: NODES, rows, rowKey: ({ node }) => node }),
      ),
      gaps.length > 0 &&
        h(
          Section,
          { id: 'gaps', title: 'Records that restore points may lack' },
          h(Table, { label: 'Gaps', test: 'gap', wrap: true, columns: GAPS, rows: gaps, rowKey: gap => JSON.stringify(gap) }),
        ),
    ],
    h(Silent, { what: 'state of the backup', answers: reading.data }),
  ];
}
