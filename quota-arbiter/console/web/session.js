// Logging in with passkeys, invitations, and forms that outlast their session.
// A form with `data-sign-in` is sent by this script, which shows a refusal in the form's alarm.

/** @typedef {{ challenge: string, name: string, roles: string, user: string, known: string[],
 *              needs_passkey: boolean }} PasskeyOptions */

const NO_ANSWER = 'The console does not answer at the moment. Try again in a few seconds.';
/** @type {Record<string, string>} */
const BROWSER_ERRORS = {
  NotAllowedError: 'The passkey was cancelled, or this device has none. You can try again.',
  InvalidStateError: 'This device already has a passkey of yours. Choose another device.',
  TypeError: NO_ANSWER,
};

/** @param {string} text */
const decode = (text) =>
  Uint8Array.from(atob(text.replace(/-/g, '+').replace(/_/g, '/')), (it) => it.charCodeAt(0));

/** @param {ArrayBuffer} bytes */
const encode = (bytes) => btoa(String.fromCharCode(...new Uint8Array(bytes)))
  .replace(/\+/g, '-').replace(/\//g, '_').replace(/=/g, '');

/** @param {string} path @param {URLSearchParams} body */
async function post(path, body) {
  const answer = await fetch(path, { method: 'POST', body, redirect: 'manual' });
  if (answer.ok || answer.type === 'opaqueredirect') return answer;
  const problem = await answer.json().catch(() => ({}));
  const isToken = answer.status === 403 && body.has('token');
  throw new Error(problem.detail ?? (isToken ? 'This token is not known here.' : NO_ANSWER));
}

/** @param {URLSearchParams} fields @returns {Promise<PasskeyOptions>} */
const fetchOptions = async (fields) => (await post('/console/passkey-options', fields)).json();

/**
 * Makes or uses a passkey, and adds its answer to the fields.
 * @param {URLSearchParams} fields @param {boolean} isNew
 */
async function addPasskey(fields, isNew) {
  const { name, user, known, needs_passkey, ...options } = await fetchOptions(fields);
  if (!needs_passkey) return;
  if (!window.PublicKeyCredential) throw new Error('This browser has no passkeys. Use another.');

  const challenge = decode(options.challenge);
  const type = /** @type {const} */ ('public-key');
  const userVerification = 'required';
  const credential = /** @type {PublicKeyCredential} */ (await (isNew
    ? navigator.credentials.create({ publicKey: {
      challenge,
      rp: { name: 'Boxoffice' },
      user: { id: decode(user), name, displayName: name },
      pubKeyCredParams: [{ type, alg: -7 }, { type, alg: -257 }],
      excludeCredentials: known.map((id) => ({ type, id: decode(id) })),
      authenticatorSelection:
        { residentKey: 'required', requireResidentKey: true, userVerification },
    } })
    : navigator.credentials.get({ publicKey: { challenge, userVerification } })));

  fields.set('id', encode(credential.rawId));
  for (const part of ['clientDataJSON', 'attestationObject', 'authenticatorData', 'signature']) {
    const bytes = Reflect.get(credential.response, part);
    if (bytes) fields.set(part, encode(bytes));
  }
}

/** @param {Element} parent @param {Error} [error] */
function showAlarm(parent, error) {
  const text = error ? BROWSER_ERRORS[error.name] ?? error.message : '';
  const alarm = /** @type {HTMLElement} */ (parent.querySelector('.alarm'));
  Object.assign(alarm, { textContent: text, hidden: !text });
}

/** @param {HTMLFormElement} form */
async function signIn(form) {
  if (form.hasAttribute('aria-busy')) return;
  form.setAttribute('aria-busy', 'true');
  showAlarm(form);
  const fields = new URLSearchParams();
  new FormData(form).forEach((value, name) => fields.set(name, String(value)));
  const { signIn: way, next } = form.dataset;
  try {
    if (way !== 'token') await addPasskey(fields, way === 'create');
    await post(form.action, fields);
    if (next) location.replace(next);
    else form.closest('dialog')?.close('done');
  } catch (error) {
    showAlarm(form, /** @type {Error} */ (error));
  }
  form.removeAttribute('aria-busy');
}

/** The request is synchronous, so that the browser can go on with the same submission. */
function sessionStatus() {
  const request = new XMLHttpRequest();
  request.open('GET', '/console/session', false);
  try {
    request.send();
  } catch { /* No connection: the status is 0. */ }
  return request.status;
}

/**
 * Shows one of the dialogs in `navigation.html`, and calls `retry` when it has done its work.
 * @param {string} id @param {() => void} retry
 */
function showDialog(id, retry) {
  const { content } = /** @type {HTMLTemplateElement} */ (document.getElementById(id));
  const dialog = /** @type {HTMLDialogElement} */ (content.children[0].cloneNode(true));
  dialog.addEventListener('close', () => {
    dialog.remove();
    if (dialog.returnValue === 'done') retry();
  });
  document.body.appendChild(dialog).showModal();
}

addEventListener('submit', (event) => {
  const form = /** @type {HTMLFormElement} */ (event.target);
  const method = event.submitter?.getAttribute('formmethod') ?? form.getAttribute('method');
  if (method !== 'post' || event.defaultPrevented || form.matches('.side form')) return;

  const status = document.querySelector('.side') && !form.closest('dialog') ? sessionStatus() : 204;
  if (status !== 204) {
    event.preventDefault();
    const retry = () => form.requestSubmit(event.submitter);
    showDialog(status === 401 ? 'session-ended' : 'no-answer', retry);
  } else if (form.dataset.signIn) {
    event.preventDefault();
    signIn(form);
  }
});

/**
 * Asks whom the link invites, which does not use it up.
 * @param {HTMLElement} page
 */
async function openInvitation(page) {
  const form = /** @type {HTMLFormElement} */ (page.querySelector('form'));
  const secret = form.secret.value = location.hash.slice(1);
  addEventListener('hashchange', () => location.reload());
  try {
    const { name, roles, needs_passkey } = await fetchOptions(new URLSearchParams({ secret }));
    const greeting = /** @type {HTMLElement} */ (form.querySelector('.lead'));
    greeting.textContent = `Welcome, ${name}. You are invited as ${roles}.`;
    form.hidden = false;
    if (!needs_passkey) signIn(form);
  } catch (error) {
    showAlarm(page, /** @type {Error} */ (error));
  }
}

const invitation = document.getElementById('invitation');
if (invitation) openInvitation(invitation);

for (const button of document.querySelectorAll('button[data-copy]')) {
  const field = document.getElementById(button.getAttribute('data-copy') ?? '');
  if (!(field instanceof HTMLInputElement) || !navigator.clipboard) continue;
  button.removeAttribute('hidden');
  button.addEventListener('click', async () => {
    field.select();
    await navigator.clipboard.writeText(field.value);
    button.textContent = 'Copied';
  });
}
