/** Saves complete records as files. */
import { CallError } from './api.js';
import { bytes, count } from './format.js';
import { lastFirst, newestFirst, search } from './stream.js';

/** A download is in the browser's memory until it is complete. */
const BYTES_MAX = 256 << 20;

export function base64(data) {
  let text = '';
  for (let at = 0; at < data.length; at += 8192) text += String.fromCharCode(...data.subarray(at, at + 8192));
  return btoa(text);
}

/** The text of bytes; null if they are not UTF-8. */
export function utf8(data) {
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(data);
  } catch {
    return null;
  }
}

function field(data) {
  const text = data && utf8(data);
  return data && (text === null ? { b64: base64(data) } : { utf8: text });
}

/**
 * A record as `takhin consume -o jsonl` prints it.
 * @param {import('./stream.js').Stored} record
 */
export const jsonLine = (topic, { partition, offset, timestampMs, stampedByLog, key, value, headers }) =>
  JSON.stringify({
    topic,
    partition,
    offset,
    timestamp: timestampMs,
    timestampType: stampedByLog ? 'append' : 'create',
    key: field(key),
    value: field(value),
    headers: headers.map(([name, data]) => [utf8(name) ?? field(name), field(data)]),
  }) + '\n';

export function save(name, parts) {
  const link = document.createElement('a');
  link.href = URL.createObjectURL(new Blob(parts, { type: 'application/octet-stream' }));
  link.download = name;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
}

/**
 * Saves all results of a search, or nothing.
 * @param {(text: string) => void} show is called with the progress
 * @throws {CallError}
 */
export async function saveResults(request, signal, show) {
  const [topic] = request.topics;
  const { newest } = request.search;
  let lines = [];
  let size = 0;
  for await (const { type, record } of search(request, signal)) {
    if (type === 'stored') {
      const { timestampMs, offset, partition } = record;
      const text = jsonLine(topic, record);
      lines.push({ timestampMs, offset, partition, text });
      size += text.length;
      if (newest && lines.length > newest) size -= lines.sort(newestFirst).pop().text.length;
    }
    if (type === 'deleted') {
      throw new CallError({ code: 'partial', message: 'records were deleted before they were read' });
    }
    if (size > BYTES_MAX) {
      const hint = 'Add -o jsonl to the command, and write its output to a file.';
      throw new CallError({ code: 'refused', message: 'the results are larger than ' + bytes(BYTES_MAX), hint });
    }
    show(`Downloading: ${count(lines.length, 'record')}, ${bytes(size)}`);
  }
  if (newest) lines = lastFirst(lines).reverse();
  save(topic + '.jsonl', lines.map(line => line.text));
  show('Downloaded ' + count(lines.length, 'record'));
}
