/** Tables, of which only the visible rows are rendered if there are many. */
import { count } from './format.js';

const { h } = preact;
const { useLayoutEffect, useMemo, useRef, useState } = preactHooks;

const ALL_MAX = 150;
const MARGIN = 25;

/**
 * @typedef {object} Column
 * @property {string} head
 * @property {(row: any) => preact.ComponentChildren} cell
 * @property {string} [class] `right` for numbers, `wide` to omit it on narrow screens, `w5` to `w12` for its width
 * @property {(row: any) => string | number} [sort] the value to sort by; without it the column can't be sorted
 *
 * @typedef {object} Order
 * @property {string} head the sorted column
 * @property {boolean} down whether the largest value comes first
 */

/** Row height: the line height in app.css. */
const rowHeight = () => 1.75 * parseFloat(getComputedStyle(document.documentElement).fontSize);

/** Returns the range of rows that are near the screen. */
function useVisible(body, rows) {
  const [from, setFrom] = useState(0);
  useLayoutEffect(() => {
    if (rows <= ALL_MAX) return undefined;
    const scrolled = () => {
      const first = Math.floor(-body.current.getBoundingClientRect().top / rowHeight());
      setFrom(Math.max(0, Math.min(rows, first) - (first % MARGIN) - MARGIN));
    };
    scrolled();
    addEventListener('scroll', scrolled, { passive: true });
    addEventListener('resize', scrolled);
    return () => {
      removeEventListener('scroll', scrolled);
      removeEventListener('resize', scrolled);
    };
  }, [rows]);
  return rows <= ALL_MAX ? [0, rows] : [from, Math.min(rows, from + Math.ceil(innerHeight / rowHeight()) + 3 * MARGIN)];
}

/** Sorts rows by a column; equal ones keep their order. */
function sorted(rows, columns, { head, down }) {
  const value = columns.find(column => column.head === head).sort;
  const direction = down ? -1 : 1;
  return rows.toSorted((a, b) => {
    const [left, right] = [value(a), value(b)];
    return left < right ? -direction : left > right ? direction : 0;
  });
}

const Gap = ({ rows, columns }) =>
  rows > 0 &&
  h(
    'tr',
    { class: 'gap', 'aria-hidden': 'true' },
    h('td', { colSpan: columns, style: { height: rows * rowHeight() + 'px' } }),
  );

/**
 * A table whose first column names the row.
 * @param {{label: string, test: string, columns: Column[], rows: any[], rowKey: (row: any) => string, order?: Order,
 *   onOrder?: (order: Order) => void, wrap?: boolean}} props `test` is the value of data-test of the rows, and rowKey that
 *   of data-key; `wrap` allows several lines in a cell, for tables with few rows
 */
export function Table({ label, test, columns, rows, rowKey, order, onOrder, wrap }) {
  const body = useRef(null);
  const [from, to] = useVisible(body, rows.length);
  const head = column => {
    if (!column.sort || !onOrder) return h('th', { scope: 'col', class: column.class }, column.head);
    const active = order.head === column.head;
    const next = { head: column.head, down: active ? !order.down : typeof column.sort(rows[0]) === 'number' };
    return h(
      'th',
      {
        scope: 'col',
        class: column.class,
        'aria-sort': active ? (order.down ? 'descending' : 'ascending') : undefined,
      },
      h(
        'button',
        { type: 'button', class: active ? (order.down ? 'down' : 'up') : '', onClick: () => onOrder(next) },
        column.head,
      ),
    );
  };
  return h(
    'table',
    { class: wrap && 'wrap', 'aria-label': label, 'aria-rowcount': rows.length + 1 },
    h('thead', null, h('tr', { 'aria-rowindex': 1 }, columns.map(head))),
    h(
      'tbody',
      { ref: body },
      h(Gap, { rows: from, columns: columns.length }),
      rows.slice(from, to).map((row, index) =>
        h(
          'tr',
          { key: rowKey(row), 'data-test': test, 'data-key': rowKey(row), 'aria-rowindex': from + index + 2 },
          columns.map((column, place) =>
            place === 0
              ? h('th', { key: place, scope: 'row', class: column.class }, column.cell(row))
              : h('td', { key: place, class: column.class }, column.cell(row)),
          ),
        ),
      ),
      h(Gap, { rows: rows.length - to, columns: columns.length }),
    ),
  );
}

/** The search and order of each list, kept while other views are open. */
const chosen = {};

/**
 * A table that can be searched by name and sorted.
 * @param {{thing: string, test: string, columns: Column[], rows?: {name: string}[]}} props `thing` is what a row shows; keep
 *   `columns` while their values are the same; without `rows`, the list is being loaded
 */
export function List({ thing, test, columns, rows }) {
  const [{ filter, order }, setChosen] = useState(
    chosen[test] ?? { filter: '', order: { head: columns[0].head, down: false } },
  );
  const choose = part => setChosen((chosen[test] = { filter, order, ...part }));
  const found = useMemo(() => {
    const text = filter.trim().toLowerCase();
    return sorted(rows?.filter(row => row.name.toLowerCase().includes(text)) ?? [], columns, order);
  }, [rows, columns, filter, order]);
  return [
    h(
      'div',
      { class: 'controls', role: 'search' },
      h(
        'label',
        null,
        'Search ',
        h('input', {
          type: 'search',
          id: test + '-search',
          value: filter,
          autocomplete: 'off',
          spellcheck: false,
          onInput: event => choose({ filter: event.currentTarget.value }),
        }),
      ),
      h(
        'span',
        { class: 'dim', role: 'status', id: test + '-count' },
        rows ? (filter ? `${found.length} of ` : '') + count(rows.length, thing) : 'Loading',
      ),
    ),
    found.length > 0 &&
      h(Table, {
        label: thing[0].toUpperCase() + thing.slice(1) + 's',
        test,
        columns,
        rows: found,
        rowKey: row => row.name,
        order,
        onOrder: value => choose({ order: value }),
      }),
  ];
}
