/** Reads the records of a choice. The node searches and selects them; this module only collects its answers. */
import { call } from './api.js';
import { pause, when } from './cluster.js';
import { filter, follows, PAGE, range, request } from './query.js';
import { lastFirst, newestFirst, search } from './stream.js';

export const SHOWN_MAX = 500;
const SKIPPED_MAX = 10;
const WAIT_MS = 5_000;
/** The time between requests while following, and after a failure. */
const PAUSE_MS = 500;

/**
 * @typedef {object} Shown
 * @property {object[]} records
 * @property {object[]} unreadable
 * @property {{partition: number, offset: number, end: number}[]} positions the offsets that are still to be searched
 * @property {number} total how many records were read forwards, also those that are no longer shown
 * @property {boolean} [following]
 * @property {import('./api.js').CallError} [problem]
 *
 * @callback Show
 * @param {(before: Shown) => Partial<Shown>} change
 */

export const left = positions => positions.reduce((sum, { offset, end }) => sum + Math.max(0, end - offset), 0);
export const positionOf = ({ partition, offset }) => `${partition}:${offset}`;

function merged(before, after) {
  const known = new Set(before.map(positionOf));
  return [...before, ...after.filter(each => !known.has(positionOf(each)))];
}

const skipping = (before, batches) => merged(before.unreadable, batches).slice(-SKIPPED_MAX);

const readPage = (body, signal) => call('record.read', { maxRecords: PAGE, ...body }, { signal, timeoutMs: 60_000 });

/** Returns the ends of the partitions. */
async function readNewest(topic, choice, signal, show) {
  let ends;
  let positions;
  let records = [];
  // Later records would move the rows that are already there. Only a search may take long enough to justify that.
  const searches = Boolean(filter(choice));
  for await (const message of search(request(topic, choice, true), signal)) {
    if (message.type === 'opened') {
      ends = message.ranges.map(({ partition, end }) => ({ partition, offset: end }));
      positions = message.ranges.map(({ partition, start, end }) => ({ partition, offset: start, end }));
      show(() => ({ positions }));
    } else if (message.type === 'remaining') {
      Object.assign(positions[message.range], { offset: message.start, end: message.end });
      show(() => ({}));
    } else if (message.type === 'found') {
      records = [...records, message.record].sort(newestFirst).slice(0, choice.count);
      if (searches) show(() => ({ records: lastFirst(records) }));
    } else if (message.type === 'skipped') {
      show(before => ({ unreadable: skipping(before, [message.batch]) }));
    }
  }
  show(() => ({ records: lastFirst(records) }));
  return ends;
}

/** Puts new records on top until the signal is aborted. */
async function follow(topic, choice, ends, signal, show) {
  show(() => ({ following: true }));
  const base = { topic, filter: filter(choice), waitMs: WAIT_MS };
  for (let next = ends; !signal.aborted; ) {
    await when(state => !state.hidden && !state.lost && !state.login, signal);
    try {
      const { records, unreadable, positions, more } = await readPage({ ...base, positions: next }, signal);
      show(() => ({ problem: undefined }));
      // If more records arrive than a person can read, the newest ones replace all rows, so that these have no gap.
      if (!base.filter && left(positions) > PAGE) {
        next = await readNewest(topic, choice, signal, show);
      } else {
        show(before => ({
          records: merged(lastFirst(records), before.records).slice(0, SHOWN_MAX),
          unreadable: skipping(before, unreadable),
        }));
        next = positions;
        if (more && !records.length) continue;
      }
    } catch (problem) {
      if (problem.refused || problem.code === 'usage') throw problem;
      show(() => ({ problem }));
    }
    await pause(PAUSE_MS, signal);
  }
}

/** Reads forwards until there is another page of records, or the range ends. */
async function readForwards(topic, choice, start, signal, show) {
  const base = { topic, filter: filter(choice), ...range(choice) };
  for (let positions = start, found = 0, more = true; more && found < PAGE; ) {
    const reply = await readPage({ ...base, positions, maxRecords: PAGE - found }, signal);
    // The node may have to catch up with the leader, or to wait for the user's quota.
    if (reply.more && left(reply.positions) === left(positions)) await pause(PAUSE_MS, signal);
    ({ positions, more } = reply);
    found += reply.records.length;
    show(before => ({
      records: [...before.records, ...reply.records].slice(-SHOWN_MAX),
      total: before.total + reply.records.length,
      unreadable: skipping(before, reply.unreadable),
      positions: reply.positions,
    }));
  }
}

/**
 * Reads until the choice is complete or the signal is aborted.
 * @param {import('./query.js').Choice} choice
 * @param {object[]} positions where to continue forwards; empty at first
 * @param {Show} show
 * @throws {import('./api.js').CallError}
 */
export async function read(topic, choice, positions, signal, show) {
  if (choice.from !== 'newest') return readForwards(topic, choice, positions, signal, show);
  const ends = await readNewest(topic, choice, signal, show);
  return follows(choice) ? follow(topic, choice, ends, signal, show) : undefined;
}
