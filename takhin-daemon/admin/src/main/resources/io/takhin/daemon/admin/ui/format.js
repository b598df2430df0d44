/** Numbers, sizes and times as the commands print them. Times are local unless the user has chosen UTC. */

const SI = ' kMGTPE';
const BINARY = ['KiB', 'MiB', 'GiB', 'TiB', 'PiB'];

const decimal = value => (Math.round(value * 10) / 10).toFixed(1);

/** 0, 950, 1.2k, 34.5M; a dash if unknown. */
export function number(value) {
  if (value == null) return '-';
  let shown = value;
  let unit = 0;
  while (shown >= 999.5 && unit < SI.length - 1) {
    shown /= 1000;
    unit++;
  }
  if (unit === 0) return Number.isInteger(shown) || shown >= 10 ? String(Math.round(shown)) : decimal(shown);
  return (shown < 99.95 ? decimal(shown) : Math.round(shown)) + SI[unit];
}

/** 512 B, 1.5 MiB */
export function bytes(value) {
  if (value == null) return '-';
  if (value < 1024) return value + ' B';
  let size = value;
  let unit = -1;
  while (size >= 1024 && unit + 1 < BINARY.length) {
    size /= 1024;
    unit++;
  }
  return decimal(size) + ' ' + BINARY[unit];
}

/** A latency in µs: 850us, 1.2ms, 34ms, 1.5s */
export function micros(us) {
  if (us == null) return '-';
  if (us < 1000) return Math.round(us) + 'us';
  const value = us < 1e6 ? us / 1000 : us / 1e6;
  return (value < 9.95 ? decimal(value) : Math.round(value)) + (us < 1e6 ? 'ms' : 's');
}

/** A long duration: 45s, 12m, 3h, 9d */
export function span(ms) {
  const seconds = Math.floor(ms / 1000);
  if (seconds < 60) return seconds + 's';
  const minutes = Math.floor(seconds / 60);
  if (minutes < 60) return minutes + 'm';
  const hours = Math.floor(minutes / 60);
  return hours < 48 ? hours + 'h' : Math.floor(hours / 24) + 'd';
}

/** 1 partition, 12 partitions */
export const count = (value, thing) => `${value} ${thing}${value === 1 ? '' : 's'}`;

const ZONE_KEY = 'takhin-zone';

/** Whether the user has chosen UTC instead of the browser's time zone. */
export const utc = (() => {
  try {
    return localStorage.getItem(ZONE_KEY) === 'UTC';
  } catch {
    return false;
  }
})();

/** The name of the time zone of all times. */
export const zone = utc ? 'UTC' : Intl.DateTimeFormat().resolvedOptions().timeZone;

/** Changes between UTC and the browser's time zone. */
export function switchZone() {
  localStorage.setItem(ZONE_KEY, utc ? '' : 'UTC');
  location.reload();
}

/** 2026-01-31 13:00:00.000; other numbers as they are, since a client can write any timestamp. */
export function time(ms) {
  if (!(ms >= 0 && ms < 2.5e14)) return String(ms);
  const shiftMs = utc ? 0 : -60_000 * new Date(ms).getTimezoneOffset();
  return new Date(ms + shiftMs).toISOString().replace('T', ' ').slice(0, -1);
}

/** 13:00:05; with its date if that was not within the last day. */
export const clock = ms => time(ms).slice(Math.abs(Date.now() - ms) < 86_400_000 ? 11 : 0, 19);

/** The time in an input of the type datetime-local, as commands take it: 2026-01-31T12:00:00.000Z. */
export const instant = text => new Date(text + (utc ? 'Z' : '')).toJSON() ?? '';

/** Characters that don't show or that change the order of others: C0, C1, separators, directions, byte order mark. */
const HIDDEN = /[\u0000-\u001f\u007f-\u009f\u200b\u200e\u200f\u2028-\u202e\u2060-\u2069\ufeff]/g;

/**
 * Text from clients with hidden characters escaped.
 * @param {string} kept those that are not escaped; without any, the text is on one line
 */
export function printable(text, kept = '') {
  return text.replace(HIDDEN, char => {
    if (kept.includes(char)) return char;
    const code = char.charCodeAt(0);
    return code < 128 ? '\\x' + code.toString(16).padStart(2, '0') : '\\u' + code.toString(16).padStart(4, '0');
  });
}

/** A word of a shell command. Names from clients must neither run anything nor control a terminal. */
export function shellWord(text) {
  if (/^[\w.,:@%+=/-]+$/.test(text)) return text;
  const shown = printable(text);
  const quoted = text.replace(/['\\]/g, '\\$&');
  return shown === text
    ? `'${text.replaceAll("'", "'\\''")}'`
    : `$'${quoted.replace(HIDDEN, char => printable(char))}'`;
}

/** Indents JSON without parsing it: numbers keep all their digits, and text that was cut is shown as far as it goes. */
export function indentJson(text) {
  let out = '';
  let depth = 0;
  const line = () => '\n' + '  '.repeat(Math.min(depth, 40));
  for (const [token] of text.matchAll(/"(?:[^"\\]|\\.)*"?|[{[]\s*[}\]]|[{}[\],:]|[^\s"{}[\],:]+/gs)) {
    if (token === '{' || token === '[') {
      depth++;
      out += token + line();
    } else if (token === '}' || token === ']') {
      depth = Math.max(0, depth - 1);
      out += line() + token;
    } else {
      out += token === ',' ? token + line() : token === ':' ? ': ' : token;
    }
  }
  return out;
}

/** The words of a command with one argument and its options. An argument like `-x` must follow the options. */
export const words = (command, argument, ...options) =>
  argument.startsWith('-')
    ? [...command.split(' '), ...options, '--', argument]
    : [...command.split(' '), argument, ...options];
