/**
 * The login at an identity provider: the authorization code flow with PKCE (RFC 7636). The tab goes to the provider and
 * comes back with a code, which the node exchanges for a token.
 */
import { call, logInWithCode } from './api.js';
import { change } from './cluster.js';
import { printable } from './format.js';
import { forget } from './poll.js';

const { h } = preact;
const { useEffect, useState } = preactHooks;

/** The key of the pending login in the tab's storage, which has it only while the tab is at the provider. */
const PENDING = 'takhin.oidc';

const redirectUri = location.origin + location.pathname;

/** The provider's answer, if the tab has just come back with one. It is used once. */
let answer = takeAnswer();

/** Removes the answer from the address and the history, and returns to the view from which the login began. */
function takeAnswer() {
  const query = new URLSearchParams(location.search);
  if (!query.has('state')) return undefined;
  const pending = JSON.parse(sessionStorage.getItem(PENDING));
  sessionStorage.removeItem(PENDING);
  history.replaceState(null, '', redirectUri + (pending?.view ?? ''));
  // Otherwise a link could log a visitor in as somebody else.
  if (query.get('state') !== pending?.state) return { problem: 'This login did not begin in this tab. Try again.' };
  // RFC 9207.
  if (query.has('iss') && query.get('iss') !== pending.issuer) return { problem: 'Another provider has answered.' };
  if (!query.has('code')) {
    return { problem: 'The identity provider refused: ' + (query.get('error_description') ?? query.get('error')) };
  }
  return { request: { redirectUri, code: query.get('code'), verifier: pending.verifier } };
}

const base64Url = bytes =>
  btoa(String.fromCharCode(...new Uint8Array(bytes)))
    .replaceAll('+', '-')
    .replaceAll('/', '_')
    .replaceAll('=', '');

const random = () => base64Url(crypto.getRandomValues(new Uint8Array(32)));

async function goTo({ issuer, authorizationEndpoint, clientId, scope }) {
  if (!isSecureContext) throw new Error('This login needs an encrypted connection: open the web UI with https.');
  const pending = { issuer, state: random(), verifier: random(), view: location.hash };
  const address = new URL(authorizationEndpoint);
  Object.entries({
    response_type: 'code',
    client_id: clientId,
    redirect_uri: redirectUri,
    scope,
    state: pending.state,
    code_challenge: base64Url(await crypto.subtle.digest('SHA-256', new TextEncoder().encode(pending.verifier))),
    code_challenge_method: 'S256',
  }).forEach(([name, value]) => address.searchParams.set(name, value));
  sessionStorage.setItem(PENDING, JSON.stringify(pending));
  location.assign(address);
}

/** The button for the login at the identity provider; nothing if the node has none. */
export function ProviderLogin() {
  const [provider, setProvider] = useState();
  const [problem, setProblem] = useState('');
  const [busy, setBusy] = useState(Boolean(answer?.request));
  const failed = error => {
    setProblem(error.message);
    setBusy(false);
  };
  useEffect(() => {
    const { request, problem } = answer ?? {};
    answer = undefined;
    if (problem) setProblem(problem);
    if (request) {
      logInWithCode(request).then(user => {
        forget();
        change({ login: false, user });
      }, failed);
    }
    call('oidc.describe', {}, { timeoutMs: 30_000 }).then(
      reply => setProvider(reply.provider),
      // Any other failure is one of the node, which the header shows.
      error => error.code === 'unreachable' && failed(error),
    );
  }, []);
  if (!provider && !problem) return null;
  return h(
    'div',
    { id: 'provider-login' },
    provider &&
      h(
        'button',
        { type: 'button', disabled: busy, onClick: () => goTo(provider).catch(failed) },
        'Log in with ' + printable(new URL(provider.authorizationEndpoint).host),
      ),
    problem && h('p', { class: 'problem', role: 'alert', 'data-test': 'provider-problem' }, printable(problem)),
  );
}
