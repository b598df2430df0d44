/** Users, ACLs and quotas. */
import { call } from './api.js';
import { bytes } from './format.js';
import { Facts, Heading, Missing, Name, Section } from './parts.js';
import { settled, usePoll } from './poll.js';
import { Table } from './table.js';

const { h } = preact;

const named = text => (text == null ? h('span', { class: 'dim' }, 'any') : h(Name, null, text));

const USERS = [
  { head: 'User', cell: user => named(user.name) },
  { head: 'Superuser', class: 'w7', cell: user => (user.superuser ? 'yes' : 'no') },
  { head: 'Mechanisms', class: 'wide', cell: user => user.mechanisms.join(', ') },
];

const ACLS = [
  { head: 'Principal', cell: acl => named(acl.principal + (acl.host === '*' ? '' : ' from ' + acl.host)) },
  { head: 'Permission', cell: acl => h('span', { class: acl.permission === 'deny' && 'bad' }, `${acl.permission} ${acl.operation}`) },
  { head: 'Resource', class: 'half', cell: acl => named(`${acl.resourceType} ${acl.name}${acl.pattern === 'prefixed' ? '…' : ''}`) },
];

const limit = ([name, value]) => `${name}: ${name.endsWith('byte_rate') ? bytes(value) + '/s' : value}`;

const QUOTAS = [
  { head: 'User', cell: quota => named(quota.user) },
  { head: 'Client id', cell: quota => named(quota.clientId) },
  { head: 'Address', cell: quota => named(quota.address) },
  { head: 'Limits', class: 'half', cell: quota => Object.entries(quota.limits).map(limit).join(', ') },
];

/** More rows than this are rendered only where they are visible, for which each must have one line. */
const WRAPPED_MAX = 150;

const useList = noun =>
  usePoll(
    noun + 's',
    async signal => (await call(noun + '.list', {}, { signal }))[noun + 's'],
    rows => rows.length,
  );

const Entries = ({ noun, title, columns, reading, reading: { data: rows } }) =>
  h(
    Section,
    { id: noun + 's', title, words: [noun, 'list'] },
    rows?.length === 0 && h('p', { class: 'dim' }, 'None'),
    rows?.length > 0 &&
      h(Table, {
        label: title,
        test: noun,
        wrap: rows.length <= WRAPPED_MAX,
        columns,
        rows,
        rowKey: row => JSON.stringify(row),
      }),
    h(Missing, { what: title, reading }),
  );

const AUTHORIZATION = {
  off: 'off: everybody may do everything',
  log: 'log: refusals are only logged',
  enforce: 'enforced',
};

export function Access() {
  const status = usePoll('security', signal => call('security.status', {}, { signal }));
  const [users, acls, quotas] = [useList('user'), useList('acl'), useList('quota')];
  const mode = status.data?.authorization;
  return [
    h(Heading, { words: ['security', 'status'] }, 'Access'),
    settled(status, users, acls, quotas) && [
      mode && h(Facts, { facts: [['Authorization', AUTHORIZATION[mode] ?? mode]] }),
      h(Missing, { what: 'Authorization', reading: status }),
      h(Entries, { noun: 'user', title: 'Users', columns: USERS, reading: users }),
      h(Entries, { noun: 'acl', title: 'ACLs', columns: ACLS, reading: acls }),
      h(Entries, { noun: 'quota', title: 'Quotas', columns: QUOTAS, reading: quotas }),
    ],
  ];
}
