/** Calls of the admin RPC, described in docs/reference/admin-api.md. */

const TIMEOUT_MS = 10_000;

/** Clusters behind one reverse proxy share an origin, and differ in the path. */
const LOGIN_KEY = 'takhin-login ' + location.pathname;

/** Runs a function with the storage of this tab, which browsers can refuse. */
function stored(use) {
  try {
    return use(sessionStorage);
  } catch {
    return undefined;
  }
}

/**
 * The reply of the login. It survives a reload in the storage of this tab, and is never in a URL or a cookie.
 * @type {{token: string, id: string, user: string} | undefined}
 */
let login = stored(storage => JSON.parse(storage.getItem(LOGIN_KEY)));

/** Uses a login for later calls; none without an argument. */
function keepLogin(reply) {
  login = reply;
  stored(storage => (reply ? storage.setItem(LOGIN_KEY, JSON.stringify(reply)) : storage.removeItem(LOGIN_KEY)));
}

/** The user that is logged in; empty without a login. */
export const loggedIn = () => login?.user ?? '';

/** Why a call failed: the error of the admin RPC, or `no-connection` and `deadline` if the node gave no answer. */
export class CallError extends Error {
  /** @param {{code: string, message: string, hint?: string, applied?: string}} error */
  constructor({ code, message, hint, applied = 'unknown' }) {
    super(message);
    this.code = code;
    this.hint = hint;
    this.applied = applied;
  }

  /** Whether the user lacks a permission. Trying again soon is of no use. */
  get refused() {
    return this.code === 'unauthorized';
  }
}

/**
 * Sends a request and returns the response once its head has arrived.
 * @throws {CallError} if it is not successful
 */
export async function open(path, body, signal) {
  const token = login?.token;
  let response;
  try {
    // A reverse proxy may add a prefix to the path, and require its own cookie or Authorization header.
    response = await fetch('v1/' + path, {
      method: 'POST',
      headers: { 'Content-Type': 'application/json', ...(token && { 'Takhin-Authorization': 'Bearer ' + token }) },
      body: JSON.stringify(body),
      cache: 'no-store',
      credentials: 'same-origin',
      redirect: 'manual',
      signal,
    });
  } catch (error) {
    throw lost(error);
  }
  if (response.status === 200) return response;
  const error = await response.json().catch(() => null);
  if (error?.code === 'unauthenticated' && token === login?.token) keepLogin();
  if (error?.code) throw new CallError(error);
  // The response is that of a reverse proxy. A redirect to its login page has the status 0.
  const { status } = response;
  const advice = [0, 401, 403].includes(status) ? '; load the page again to log in at the proxy' : '';
  throw new CallError({ code: 'internal', message: (status ? 'HTTP status ' + status : 'redirected') + advice });
}

/** The error for a request or response that was interrupted. */
export function lost(error) {
  if (error instanceof CallError) return error;
  return error.name === 'TimeoutError'
    ? new CallError({ code: 'deadline', message: 'timed out' })
    : new CallError({ code: 'no-connection', message: 'no connection' });
}

/**
 * Calls a method and returns its reply.
 * @param {string} method such as `topic.list`
 * @param {object} body the request
 * @param {{node?: string, signal?: AbortSignal, timeoutMs?: number}} options `node` forwards the call to this node
 * @throws {CallError}
 */
export async function call(method, body = {}, { node, signal, timeoutMs = TIMEOUT_MS } = {}) {
  const timeout = AbortSignal.timeout(timeoutMs);
  const path = node ? `nodes/${encodeURIComponent(node)}/${method}` : method;
  const response = await open(path, body, signal ? AbortSignal.any([signal, timeout]) : timeout);
  try {
    return await response.json();
  } catch (error) {
    throw lost(error);
  }
}

/** Logs in. Later calls use the login until {@link logOut}, or until the tab is closed. */
export async function logIn(user, password) {
  keepLogin();
  keepLogin(await call('login', { user, password }));
}

/** The same with an authorization code of the identity provider. Returns the user's name. */
export async function logInWithCode(request) {
  keepLogin();
  const reply = await call('oidc.login', request, { timeoutMs: 30_000 });
  keepLogin(reply);
  return reply.user;
}

/** Forgets the login, and revokes its token if the node can be reached. */
export function logOut() {
  if (login?.id) call('token.revoke', { id: login.id }).catch(() => {});
  keepLogin();
}
