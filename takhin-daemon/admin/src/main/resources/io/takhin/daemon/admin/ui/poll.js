/** Data of one view, read again and again while somebody looks at it. */
import { change, pause, when } from './cluster.js';

const { useEffect, useReducer } = preactHooks;

const POLL_MS = 5_000;
const POLL_MAX_MS = 60_000;
const REFUSED_MS = 60_000;
const RETRY_MS = 1_000;
const KEPT_MAX = 50;

/**
 * @typedef {object} Reading
 * @property {any} [data] the newest data, also while later calls fail
 * @property {number} [atMs] when it was read
 * @property {import('./api.js').CallError} [problem] why the latest call failed
 */

/** The readings of views by key, so that a view which is opened again shows its last data at once. */
const kept = new Map();

/**
 * Whether there are data or problems of all readings. What follows them in the view waits for that, so that it does not
 * move.
 */
export const settled = (...readings) => readings.every(({ atMs, problem }) => atMs || problem);

/** The time between two calls, so that long lists cost no more than short ones: 1 s for each 100 entries. */
const interval = entries => Math.min(POLL_MAX_MS, Math.max(POLL_MS, entries * 10));

/** Rounds a wait so that it ends at a multiple of the interval: all parts of a view change together, and the node wakes once. */
function aligned(ms) {
  const now = Date.now();
  return Math.round((now + ms) / POLL_MS) * POLL_MS - now;
}

function waitMs({ data, problem }, entries) {
  if (problem) return problem.refused ? REFUSED_MS : POLL_MS;
  return data ? aligned(interval(entries(data))) : RETRY_MS;
}

const refreshes = new EventTarget();

/** Reads all data of the view again now, after a change. */
export const refresh = () => refreshes.dispatchEvent(new Event('refresh'));

/** Forgets all data, after a login or logout. */
export function forget() {
  kept.clear();
}

/**
 * Reads now and then at intervals, but not while the document is hidden, its node unreachable or a login needed.
 * @param {string} key names the data; another key starts anew
 * @param {(signal: AbortSignal, last?: any) => Promise<any>} read gets the data of the last call
 * @param {(data: any) => number} entries the length of the data, if it is a list that can be long
 * @returns {Reading}
 */
export function usePoll(key, read, entries = () => 0) {
  const [, render] = useReducer(n => n + 1, 0);
  const [round, again] = useReducer(n => n + 1, 0);
  useEffect(() => {
    const leaving = new AbortController();
    const { signal } = leaving;
    refreshes.addEventListener('refresh', again, { signal });
    const run = async () => {
      for (;;) {
        await when(state => state.cluster && !state.hidden && !state.lost && !state.login, signal);
        if (signal.aborted) return;
        let next;
        const last = kept.get(key);
        try {
          const data = await read(signal, last?.data);
          next = { data, atMs: Date.now() };
        } catch (error) {
          // The frame says that the node is unreachable, and since when.
          next = error.code === 'no-connection' ? { ...last } : { ...last, problem: error };
        }
        if (signal.aborted) return;
        if (next.problem?.code === 'unauthenticated') change({ login: true, user: '' });
        kept.delete(key);
        kept.set(key, next);
        if (kept.size > KEPT_MAX) kept.delete(kept.keys().next().value);
        render();
        await pause(waitMs(next, entries), signal);
      }
    };
    run();
    return () => leaving.abort();
  }, [key, round]);
  return kept.get(key) ?? {};
}
