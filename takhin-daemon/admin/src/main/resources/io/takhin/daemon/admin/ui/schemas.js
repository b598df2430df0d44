/** The subjects of the schema registry, their versions, and the difference between two of them. */
import { call } from './api.js';
import { printable } from './format.js';
import { Command, controls, Facts, Heading, Missing, Name, Section } from './parts.js';
import { usePoll } from './poll.js';
import { List } from './table.js';

const { h } = preact;
const { useMemo, useState } = preactHooks;

const TYPES = { avro: 'Avro', protobuf: 'Protobuf', json: 'JSON Schema' };

const link = name => h('a', { href: '#/schemas/' + encodeURIComponent(name) }, h(Name, null, name));

const columnsWith = global => [
  { head: 'Subject', cell: subject => link(subject.name), sort: subject => subject.name },
  { head: 'Type', class: 'w8', cell: subject => TYPES[subject.type], sort: subject => subject.type },
  { head: 'Latest', class: 'right w5', cell: subject => subject.version, sort: subject => subject.version },
  { head: 'Id', class: 'right wide w7', cell: subject => subject.id, sort: subject => subject.id },
  {
    head: 'Compatibility',
    class: 'wide w12',
    cell: subject => subject.compatibility ?? global,
    sort: subject => subject.compatibility ?? global,
  },
];

export function Subjects() {
  const list = usePoll(
    'subjects',
    signal => call('schema.list', {}, { signal }),
    data => data.subjects.length,
  );
  const columns = useMemo(() => columnsWith(list.data?.compatibility), [list.data?.compatibility]);
  return [
    h(Heading, { words: ['schema', 'list'] }, 'Schemas'),
    list.data?.enabled === false
      ? h('p', { 'data-test': 'off' }, 'The schema registry is off. Set schemaRegistry.listen on all nodes to use it.')
      : h(List, { thing: 'subject', test: 'subject', columns, rows: list.data?.subjects }),
    list.data?.enabled &&
      !list.data.subjects.length &&
      h(Command, { does: 'Add one:', words: ['schema', 'register', 'orders-value', 'order.avsc'] }),
    h(Missing, { what: 'Subjects', reading: list }),
  ];
}

const MARKS = { '+': 'good', '-': 'bad', '@': 'dim' };

/** Preformatted lines; `mark` gives the class of each. */
const Lines = ({ lines, test, mark = () => undefined }) =>
  h(
    'pre',
    { class: 'schema', tabIndex: 0, 'data-test': test },
    lines.map(line => h('span', { class: mark(line) }, printable(line.replaceAll('\t', '  ')), '\n')),
  );

const Direction = ({ name, reader, writer, problems }) => [
  h(
    'p',
    { 'data-test': name },
    h('span', { class: problems.length ? 'bad' : 'good' }, `${problems.length ? 'not ' : ''}${name} compatible:`),
    ` version ${reader} ${problems.length ? "can't read" : 'reads'} all records of version ${writer}.`,
  ),
  problems.length > 0 && h('ul', null, problems.map(problem => h('li', null, printable(problem)))),
];

function Difference({ subject, from, to }) {
  const reading = usePoll(`diff ${from} ${to} ${subject}`, (signal, last) =>
    Promise.resolve(last ?? call('schema.diff', { subject, from, to }, { signal })),
  );
  const { lines, backward, forward } = reading.data ?? {};
  return [
    lines && [
      h(Direction, { name: 'backward', reader: to, writer: from, problems: backward }),
      h(Direction, { name: 'forward', reader: from, writer: to, problems: forward }),
      lines.length ? h(Lines, { lines, test: 'diff', mark: line => MARKS[line[0]] }) : h('p', null, 'They do not differ.'),
    ],
    h(Missing, { what: 'The difference', reading }),
  ];
}

export function Subject({ name }) {
  const [chosen, setChosen] = useState({});
  const reading = usePoll(`subject ${chosen.to} ${name}`, signal =>
    call('schema.get', { subject: name, version: Number(chosen.to ?? 0), indented: true }, { signal }),
  );
  const { version, versions, compatibility } = reading.data ?? {};
  const to = version?.version;
  const others = versions?.filter(each => each !== to) ?? [];
  const from = others.find(each => String(each) === chosen.from) ?? others.findLast(each => each < to) ?? others[0];
  const { select } = controls({ to, from }, part => setChosen({ to: chosen.to, ...part }));
  return [
    h(
      Heading,
      {
        words: ['schema', 'show', name, ...(chosen.to ? [chosen.to] : [])],
        before: h('a', { class: 'parent', href: '#/schemas' }, 'Schemas'),
      },
      h(Name, null, name),
    ),
    version && [
      h(Facts, {
        facts: [
          ['Type', TYPES[version.type]],
          ['Compatibility', compatibility],
          ['Id', version.id],
          ...version.references.map(each => [`Uses ${printable(each.name)}`, [link(each.subject), ` ${each.version}`]]),
        ],
      }),
      h('p', null, select('to', 'Version', versions.map(String))),
      h(Lines, { lines: version.schema.trimEnd().split('\n'), test: 'schema' }),
      from &&
        h(
          Section,
          { id: 'difference', title: 'Difference', words: ['schema', 'diff', name, String(from), String(to)] },
          h('p', null, select('from', 'From version', others.map(String)), ` to version ${to}`),
          h(Difference, { subject: name, from, to }),
        ),
    ],
    h(Missing, { what: 'The schema', reading }),
  ];
}
