/** Series of several nodes on one time axis. */

export const INTERVAL_MS = 5_000;
const POINTS = 720;
/** Not all points: the first ones of the nodes are not from the same interval. */
const SHOWN_MAX = POINTS - 2;
const SHOWN_MIN = 60;
const TOLERANCE_MS = 250;

const sum = (a, b) => a + b;

/** The points of one source by the number of their interval, at most an hour. */
export class Series {
  #points = new Map();
  #holds;
  #phaseMs = 0;
  /** Time of the newest point, from which the next request continues. */
  lastMs = 0;

  /** @param {number} holds for how many intervals a point is valid in which no other one follows */
  constructor(holds = 1) {
    this.#holds = holds;
  }

  /**
   * Adds the newer points of a reply.
   * @param {number[]} atMs their times, ascending
   * @param {(index: number) => object} point returns the values of a point by name, null where unknown
   */
  add(atMs, point) {
    atMs.forEach((ms, index) => {
      if (ms <= this.lastMs) return;
      // A node measures at a constant rate from its start on, at times a little late.
      if (ms - this.lastMs > 2 * INTERVAL_MS) this.#phaseMs = (ms % INTERVAL_MS) - TOLERANCE_MS;
      this.#points.set(Math.floor((ms - this.#phaseMs) / INTERVAL_MS), point(index));
      this.lastMs = ms;
    });
    for (const slot of this.#points.keys()) {
      if (slot > this.lastMs / INTERVAL_MS - POINTS - 1) break;
      this.#points.delete(slot);
    }
  }

  /** The point of an interval. */
  at(slot) {
    for (let from = slot; from >= slot - this.#holds; from--) {
      if (this.#points.has(from)) return this.#points.get(from);
    }
    return undefined;
  }

  /** The number of the first interval with a point. */
  get first() {
    return this.#points.keys().next().value;
  }

  /** The newest point. */
  get last() {
    return [...this.#points.values()].at(-1);
  }
}

/**
 * The numbers of the intervals to show: of the last hour, or from the first point on if the nodes started later. The last
 * one is that for which all sources have a point, without those that have stopped.
 * @param {Series[]} sources
 */
export function slots(sources) {
  const newest = Math.max(0, ...sources.map(source => source.lastMs)) || Date.now();
  const current = sources.map(source => source.lastMs).filter(ms => ms > newest - 3 * INTERVAL_MS);
  const last = Math.floor(Math.min(newest, ...current) / INTERVAL_MS);
  const first = Math.min(last - SHOWN_MIN, ...sources.flatMap(source => source.first ?? []));
  const length = Math.min(last - first + 1, SHOWN_MAX);
  return Array.from({ length }, (_, index) => last - length + 1 + index);
}

/**
 * Merges sources: null where no source has a value.
 * @param {Series[]} sources
 * @param {number[]} shown the intervals, of {@link slots}
 * @param {string} name the value of the points
 * @param {(a: number, b: number) => number} merge by default the sum
 * @returns {(number | null)[]}
 */
export function merged(sources, shown, name, merge = sum) {
  return shown.map(slot => {
    let value = null;
    for (const source of sources) {
      const next = source.at(slot)?.[name];
      if (next != null) value = value === null ? next : merge(value, next);
    }
    return value;
  });
}
