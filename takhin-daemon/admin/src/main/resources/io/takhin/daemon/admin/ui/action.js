/** A change in two steps: a dry run on the node shows its effect, and only then can it be applied. */
import { call, CallError } from './api.js';
import { change } from './cluster.js';
import { printable } from './format.js';
import { Command, controls, explained } from './parts.js';
import { refresh } from './poll.js';
import { readOnly } from './settings.js';

const { h } = preact;
const { useLayoutEffect, useRef, useState } = preactHooks;

/** Longer than the node's own timeout, whose error says more. */
const TIMEOUT_MS = 35_000;

/** The error for a mistake in a form. */
export const invalid = message => new CallError({ code: 'usage', message, applied: 'no' });

/**
 * @typedef {object} ActionProps
 * @property {string} test the value of data-test of its button
 * @property {string} label the text of its button
 * @property {string} title
 * @property {string} method a method with a dry run
 * @property {object} initial the values of the form
 * @property {(field: object, values: object) => preact.ComponentChildren} [form] without one, the preview is shown at once
 * @property {(values: object) => object | Promise<object>} request may throw a CallError
 * @property {(values: object) => {words: string[], input?: string[][]}} command
 * @property {(reply: object, request: object) => preact.ComponentChildren} effect of a dry run or of the change
 * @property {() => void} [onDone] is called after the change
 * @property {(send: Function, request: object, preview: object) => Promise<object>} [confirmed] makes no other change than
 *   the preview has shown; by default it sends the same request
 * @property {(reply: object) => object[]} [parts] the results within a reply, each of which has a change or an error
 * @property {string} [deletes] the text of the button that applies a change which can't be undone
 * @property {boolean} [spares] whether the change spares the records that arrive after the preview
 * @property {string} [leaveTo] where to go after the change, because the view no longer exists
 */

const LOSSES = ['deletes-records', 'removes-replicas'];

/** @type {(reply: {consequences?: {records?: number}[]}) => number} */
const lostRecords = ({ consequences = [] }) => consequences.reduce((sum, { records = 0 }) => sum + records, 0);

/** As in the commands, a loss has grown substantially if it is larger by this factor. */
const GROWTH = 1.1;

function Dialog({ title, method, initial = {}, form, request, command, effect, onDone, onClose, ...props }) {
  const { confirmed = (send, body) => send(body), parts = () => [], deletes, spares, leaveTo } = props;
  const dialog = useRef(null);
  const [values, setValues] = useState(initial);
  const [{ busy, body, reply, problem, applying, grown }, setStep] = useState({});
  const unchanged = reply?.change === 'unchanged';
  const consequences = reply?.consequences ?? [];
  const losing = deletes || consequences.some(({ kind }) => LOSSES.includes(kind));
  const send = async apply => {
    setStep({ busy: true });
    try {
      const sent = apply ? body : await request(values);
      const post = each => call(method, { ...each, dryRun: !apply }, { timeoutMs: TIMEOUT_MS });
      if (apply && losing && !spares) {
        const now = await call(method, { ...sent, dryRun: true }, { timeoutMs: TIMEOUT_MS });
        if (lostRecords(now) > lostRecords(reply) * GROWTH) {
          setStep({ body: sent, reply: { ...reply, consequences: now.consequences }, grown: true });
          return;
        }
      }
      const result = await (apply ? confirmed(post, sent, reply) : post(sent));
      const failed = parts(result).find(part => part.error);
      if (failed) throw new CallError({ ...failed.error, ...(apply && parts(result).length > 1 && { applied: 'unknown' }) });
      setStep({ body: sent, reply: result });
      if (apply) onDone?.();
    } catch (error) {
      if (error.code === 'unauthenticated') change({ login: true, user: '' });
      setStep({ problem: error, applying: apply });
    }
    if (apply) refresh();
  };
  useLayoutEffect(() => {
    dialog.current.showModal();
    if (!form) send(false);
  }, []);
  const closed = () => {
    onClose();
    if (leaveTo && reply && !reply.dryRun) location.hash = leaveTo;
  };
  const field = controls(values, part => {
    setValues({ ...values, ...part });
    setStep({});
  });
  const submit = event => {
    event.preventDefault();
    if (!busy) send(false);
  };
  const outcome =
    applying && problem.applied !== 'no' ? 'It is unknown whether the change was made: ' : 'Nothing was changed: ';
  return h(
    'dialog',
    { ref: dialog, 'aria-label': title, onClose: closed, onCancel: event => busy && event.preventDefault() },
    h(
      'form',
      { onSubmit: submit },
      h('h2', null, title),
      form && h('fieldset', { disabled: busy }, form(field, values)),
      h(Command, command(values)),
      h(
        'div',
        { role: 'status', 'data-test': 'effect' },
        problem && h('p', { class: 'problem' }, outcome + explained(problem)),
        grown && h('p', { class: 'problem' }, 'Records have arrived since the preview, so nothing was changed yet.'),
        reply && [
          h(
            'p',
            { class: reply.dryRun ? 'dim' : 'good' },
            unchanged
              ? 'Unchanged: already in the requested state.'
              : reply.dryRun
                ? 'Preview. Nothing is changed yet.'
                : 'Done.',
          ),
          !unchanged && effect(reply, body),
          [...consequences.map(({ message }) => message), ...[reply, ...parts(reply)].flatMap(({ warning }) => warning ?? [])].map(text =>
            h('p', { class: 'problem', 'data-test': 'consequence' }, `Warning: ${printable(text)}.`),
          ),
          losing && reply.dryRun && !unchanged && h('p', null, "This can't be undone."),
        ],
      ),
      h(
        'div',
        { class: 'controls' },
        h('button', { type: 'submit', 'aria-disabled': !!busy }, 'Preview'),
        h(
          'button',
          { type: 'button', class: losing && 'danger', 'data-test': 'apply', disabled: !reply?.dryRun || unchanged, onClick: () => send(true) },
          deletes ?? 'Apply',
        ),
        h('button', { type: 'button', 'data-test': 'close', disabled: busy, onClick: () => dialog.current.close() }, 'Close'),
      ),
    ),
  );
}

/**
 * The button that opens the form of an action; nothing if the web UI is read-only.
 * @param {ActionProps} props
 */
export function Action({ test, label, ...props }) {
  const [open, setOpen] = useState(false);
  return (
    !readOnly && [
      h('button', { type: 'button', 'data-test': test, onClick: () => setOpen(true) }, label + '…'),
      open && h(Dialog, { ...props, onClose: () => setOpen(false) }),
    ]
  );
}
