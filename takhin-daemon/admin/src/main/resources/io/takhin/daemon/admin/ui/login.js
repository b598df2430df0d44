/** The form for clusters that enforce permissions. */
import { logIn } from './api.js';
import { change } from './cluster.js';
import { printable } from './format.js';
import { ProviderLogin } from './oidc.js';
import { Command } from './parts.js';
import { forget } from './poll.js';

const { h } = preact;
const { useEffect, useRef, useState } = preactHooks;

export function Login() {
  const [problem, setProblem] = useState('');
  const [busy, setBusy] = useState(false);
  const first = useRef(null);
  useEffect(() => first.current.focus(), []);
  const submit = async event => {
    event.preventDefault();
    const { user, password } = event.currentTarget.elements;
    setBusy(true);
    setProblem('');
    try {
      await logIn(user.value, password.value);
      forget();
      change({ login: false, user: user.value });
    } catch (error) {
      setProblem(error.message);
      setBusy(false);
      password.value = '';
      password.focus();
    }
  };
  return [
    h('div', { class: 'heading' }, h('h1', { tabIndex: -1, id: 'title' }, 'Log in')),
    h(ProviderLogin),
    h(
      'form',
      { id: 'login', onSubmit: submit, method: 'post' },
      h('p', { class: 'dim' }, 'This cluster enforces permissions. You see what the commands would show you.'),
      !isSecureContext &&
        h('p', { class: 'problem' }, 'This connection is not encrypted: others can read the password.'),
      h(
        'label',
        null,
        'User',
        h('input', {
          ref: first,
          name: 'user',
          autocomplete: 'username',
          required: true,
          autocapitalize: 'none',
          spellcheck: false,
        }),
      ),
      h(
        'label',
        null,
        'Password',
        h('input', { name: 'password', type: 'password', autocomplete: 'current-password', required: true }),
      ),
      h('button', { type: 'submit', disabled: busy }, 'Log in'),
      h('p', { class: 'problem', role: 'alert', 'data-test': 'login-problem' }, printable(problem)),
    ),
    h(Command, { words: ['login', 'USER'], does: 'In a terminal' }),
  ];
}
