/** The state that all views share, kept current by the watch stream of the node that serves the web UI. */
import { call, CallError, loggedIn, lost, open } from './api.js';

const { useEffect, useState } = preactHooks;

/** The server sends an update at least every 5 s. */
const SILENCE_MS = 15_000;
const RETRY_MS = 1_000;
const POLL_MS = 5_000;

/**
 * Browsers open six connections to a host for all tabs together. So only this many tabs keep a stream open, and the
 * others poll.
 */
const STREAMS = ['takhin-watch-1', 'takhin-watch-2'];

/**
 * @typedef {object} Shared
 * @property {object} [cluster] the reply of cluster.info; absent before the first answer
 * @property {object} [health] the reply of health
 * @property {string} [text] both as JSON
 * @property {{sinceMs: number, message: string, refused: boolean}} [lost] set while the node that serves the web UI gives no
 *   answer, or only errors
 * @property {boolean} login whether a login is needed
 * @property {string} user the user that is logged in; empty without a login
 * @property {boolean} hidden whether nobody sees the document
 */

/** @type {Shared} */
let shared = { login: false, user: loggedIn(), hidden: document.hidden };
const listeners = new Set();
let receivedMs = Date.now();

/** @param {Partial<Shared>} part */
export function change(part) {
  shared = { ...shared, ...part };
  for (const listener of [...listeners]) listener(shared);
}

document.addEventListener('visibilitychange', () => change({ hidden: document.hidden }));

/** @returns {Shared} the current state; renders the component again after a change */
export function useCluster() {
  const [state, setState] = useState(shared);
  useEffect(() => {
    setState(shared);
    listeners.add(setState);
    return () => listeners.delete(setState);
  }, []);
  return state;
}

/** Waits until the condition holds, or the signal is aborted. */
export function when(condition, signal) {
  return new Promise(resolve => {
    const check = () => {
      if (!signal?.aborted && !condition(shared)) return;
      listeners.delete(check);
      signal?.removeEventListener('abort', check);
      resolve();
    };
    listeners.add(check);
    signal?.addEventListener('abort', check);
    check();
  });
}

/** Waits for a time, or until the signal is aborted. */
export function pause(ms, signal) {
  return new Promise(resolve => {
    const end = () => {
      clearTimeout(timer);
      signal?.removeEventListener('abort', end);
      resolve();
    };
    const timer = setTimeout(end, ms);
    signal?.addEventListener('abort', end);
  });
}

/**
 * Calls a method on every node that is alive.
 * @param {(id: string) => object} bodyOf the request to a node
 * @returns {Promise<{node: string, reply?: object, problem?: CallError}[]>}
 * @throws {CallError} if no node replied, the error of the first one
 */
export async function callNodes(method, bodyOf, signal) {
  const { nodeId, nodes } = shared.cluster;
  const answers = await Promise.all(
    nodes
      .filter(node => node.alive)
      .map(async ({ id }) => {
        try {
          return { node: id, reply: await call(method, bodyOf(id), { node: id === nodeId ? '' : id, signal }) };
        } catch (problem) {
          return { node: id, problem };
        }
      }),
  );
  if (answers.length && answers.every(answer => answer.problem)) throw answers[0].problem;
  return answers;
}

function update(cluster, health) {
  receivedMs = Date.now();
  // The stream repeats its last update as a sign of life.
  const text = JSON.stringify([cluster, health]);
  if (!shared.login && (text !== shared.text || shared.lost || !shared.cluster)) {
    change({ cluster, health, text, lost: undefined });
  }
}

async function readStream(signal) {
  const silence = new AbortController();
  const stop = () => silence.abort(new DOMException('', 'TimeoutError'));
  let timer = setTimeout(stop, SILENCE_MS);
  try {
    const response = await open('watch', {}, AbortSignal.any([signal, silence.signal]));
    let rest = '';
    const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
    for (;;) {
      const { value, done } = await reader.read();
      if (done) return;
      clearTimeout(timer);
      timer = setTimeout(stop, SILENCE_MS);
      const lines = (rest + value).split('\n');
      rest = lines.pop();
      if (lines.length) {
        const { cluster, health } = JSON.parse(lines.at(-1));
        update(cluster, health);
      }
    }
  } finally {
    clearTimeout(timer);
  }
}

/** Reads the stream until it ends, if this tab may have one. */
async function streamed(signal) {
  for (const name of STREAMS) {
    // Without a secure context there are no locks, and the web UI polls.
    const read = await navigator.locks?.request(name, { ifAvailable: true }, async lock => {
      if (lock) await readStream(signal);
      return lock !== null;
    });
    if (read) return true;
  }
  return false;
}

/** Keeps the shared state current for as long as the document exists. */
export async function watch() {
  for (let failedMs = 0; ;) {
    await when(state => !state.hidden && !state.login);
    const watching = new AbortController();
    when(state => state.hidden || state.login, watching.signal).then(() => watching.abort());
    try {
      if (!(await streamed(watching.signal))) {
        update(...(await Promise.all([call('cluster.info'), call('health')])));
        await pause(POLL_MS, watching.signal);
      }
    } catch (error) {
      if (!watching.signal.aborted) {
        const { code, message } = lost(error);
        // A connection can end while the node is well, so the first failure after an answer is no reason to worry.
        const again = failedMs > receivedMs || code === 'deadline' || !shared.cluster;
        failedMs = Date.now();
        if (code === 'unauthenticated') {
          change({ login: true, user: '' });
        } else if (again) {
          const refused = code !== 'no-connection' && code !== 'deadline';
          if (shared.lost?.message !== message) {
            change({ lost: { sinceMs: shared.lost?.sinceMs ?? receivedMs, message, refused } });
          }
          await pause(RETRY_MS);
        }
      }
    }
    watching.abort();
  }
}
