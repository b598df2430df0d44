/** The consume stream of the admin RPC, with a search. Its frames are described in docs/reference/admin-api.md. */
import { CallError, lost, open } from './api.js';

/** The node sends something at least every 5 s, unless it waits for other searches. */
const SILENCE_MS = 60_000;
const MESSAGE = 1;
const FRAME_HEAD = 5;
const BATCH_HEAD = 61;
const LOG_APPEND_TIME = 8;

/**
 * A complete record.
 * @typedef {object} Stored
 * @property {number} partition
 * @property {number} offset
 * @property {number} timestampMs
 * @property {boolean} stampedByLog
 * @property {Uint8Array | null} key
 * @property {Uint8Array | null} value
 * @property {[Uint8Array, Uint8Array | null][]} headers
 */

/** Yields the records of an uncompressed batch in Kafka's format 2. */
function* recordsOf(batch, partition) {
  const head = new DataView(batch.buffer, batch.byteOffset);
  let at = BATCH_HEAD;
  const varint = () => {
    let bits = 0n;
    for (let shift = 0n, more = true; more; shift += 7n) {
      more = batch[at] > 127;
      bits |= BigInt(batch[at++] & 127) << shift;
    }
    return Number((bits >> 1n) ^ -(bits & 1n));
  };
  const bytes = () => {
    const length = varint();
    return length < 0 ? null : batch.subarray(at, (at += length));
  };
  const stampedByLog = (head.getInt16(21) & LOG_APPEND_TIME) !== 0;
  while (at < batch.length) {
    varint(); // size
    at++; // attributes
    const createdMs = Number(head.getBigInt64(27)) + varint();
    yield {
      partition,
      timestampMs: stampedByLog ? Number(head.getBigInt64(35)) : createdMs,
      stampedByLog,
      offset: Number(head.getBigInt64(0)) + varint(),
      key: bytes(),
      value: bytes(),
      headers: Array.from({ length: varint() }, () => [bytes(), bytes()]),
    };
  }
}

/**
 * Runs a search until it ends, the signal is aborted or the caller leaves its loop. Yields the messages of the node,
 * and `{type: 'stored', record}` for each record of a batch.
 * @param {object} request of the consume stream, with `search`
 * @throws {CallError}
 */
export async function* search(request, signal) {
  const ending = new AbortController();
  const silent = () => ending.abort(new DOMException('', 'TimeoutError'));
  let timer = setTimeout(silent, SILENCE_MS);
  try {
    const signals = AbortSignal.any(signal ? [signal, ending.signal] : [ending.signal]);
    const reader = (await open('consume', { readCommitted: true, ...request }, signals)).body.getReader();
    let chunk = new Uint8Array();
    const read = async length => {
      const all = new Uint8Array(length);
      for (let at = 0; at < length; ) {
        if (!chunk.length) {
          chunk = (await reader.read()).value;
          if (!chunk) throw new Error('the stream was closed');
          clearTimeout(timer);
          timer = setTimeout(silent, SILENCE_MS);
        }
        const part = chunk.subarray(0, length - at);
        all.set(part, at);
        at += part.length;
        chunk = chunk.subarray(part.length);
      }
      return all;
    };
    for (let ranges; ; ) {
      const head = new DataView((await read(FRAME_HEAD)).buffer);
      const frame = await read(head.getInt32(1));
      signals.throwIfAborted();
      if (head.getUint8(0) !== MESSAGE) {
        const { partition } = ranges[new DataView(frame.buffer).getInt32(8)];
        for (const record of recordsOf(frame.subarray(12), partition)) yield { type: 'stored', record };
        continue;
      }
      const message = JSON.parse(new TextDecoder().decode(frame));
      if (message.type === 'failed') throw new CallError(message.error);
      if (message.type === 'ended') return;
      ranges ??= message.ranges;
      yield message;
    }
  } catch (error) {
    throw lost(error);
  } finally {
    clearTimeout(timer);
    ending.abort();
  }
}

/** The order in which the node chooses the newest records. */
export const newestFirst = (a, b) => b.timestampMs - a.timestampMs || b.offset - a.offset || b.partition - a.partition;

/**
 * Sorts records as `takhin consume --tail` prints them, but the last one first. Timestamps decide only how partitions
 * are interleaved. Within one the offsets decide, because the clocks of producers can be wrong.
 */
export function lastFirst(records) {
  const logs = new Map(records.map(({ partition }) => [partition, []]));
  for (const record of records.toSorted((a, b) => a.offset - b.offset)) logs.get(record.partition).push(record);
  return records.toSorted(newestFirst).map(({ partition }) => logs.get(partition).pop());
}

/**
 * Reads one complete record.
 * @returns {Promise<Stored>}
 * @throws {CallError}
 */
export async function readRecord(topic, { partition, offset }) {
  const ranges = [{ topic, partition, start: offset, end: offset + 1 }];
  for await (const { type, record } of search({ topics: [topic], from: 'start', ranges, search: {} }))
    if (type === 'stored') return record;
  throw new CallError({ code: 'not-found', message: `record ${partition}:${offset} was deleted`, applied: 'no' });
}
