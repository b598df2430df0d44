/** A change in two steps: a dry run on the node shows its effect, and only then can it be applied. */
import { call, CallError } from './api.js';
import { change } from './cluster.js';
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
 * @property {(field: object, values: object) => preact.ComponentChildren} form
 * @property {(values: object) => object | Promise<object>} request may throw a CallError
 * @property {(values: object) => {words: string[], input?: string[][]}} command
 * @property {(reply: object, request: object) => preact.ComponentChildren} effect of a dry run or of the change
 * @property {() => void} [onDone] is called after the change
 */

function Dialog({ title, method, initial, form, request, command, effect, onDone, onClose }) {
  const dialog = useRef(null);
  useLayoutEffect(() => dialog.current.showModal(), []);
  const [values, setValues] = useState(initial);
  const [{ busy, body, reply, problem, applying }, setStep] = useState({});
  const previewed = reply?.dryRun && reply.change !== 'unchanged';
  const send = async apply => {
    setStep({ busy: true });
    try {
      // Exactly the request of the preview is applied.
      const sent = apply ? body : await request(values);
      setStep({ body: sent, reply: await call(method, { ...sent, dryRun: !apply }, { timeoutMs: TIMEOUT_MS }) });
      if (apply) onDone?.();
    } catch (error) {
      if (error.code === 'unauthenticated') change({ login: true, user: '' });
      setStep({ problem: error, applying: apply });
    }
    if (apply) refresh();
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
    { ref: dialog, 'aria-label': title, onClose, onCancel: event => busy && event.preventDefault() },
    h(
      'form',
      { onSubmit: submit },
      h('h2', null, title),
      h('fieldset', { disabled: busy }, form(field, values)),
      h(Command, command(values)),
      h(
        'div',
        { role: 'status', 'data-test': 'effect' },
        problem && h('p', { class: 'problem' }, outcome + explained(problem)),
        reply && [
          h(
            'p',
            { class: reply.dryRun ? 'dim' : 'good' },
            reply.change === 'unchanged'
              ? 'Unchanged: already in the requested state.'
              : reply.dryRun
                ? 'Preview. Nothing is changed yet.'
                : 'Done.',
          ),
          reply.change !== 'unchanged' && effect(reply, body),
        ],
      ),
      h(
        'div',
        { class: 'controls' },
        h('button', { type: 'submit', 'aria-disabled': !!busy }, 'Preview'),
        h('button', { type: 'button', 'data-test': 'apply', disabled: !previewed, onClick: () => send(true) }, 'Apply'),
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
      h('button', { type: 'button', class: 'action', 'data-test': test, onClick: () => setOpen(true) }, label + '…'),
      open && h(Dialog, { ...props, onClose: () => setOpen(false) }),
    ]
  );
}
