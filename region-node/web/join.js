// Prepares the form of a concert, and sends it with one request. The form works without this.
//
// Invariants: only the buyer begins a join. No session is requested while a join is on its way,
// because the cookie of a second guest would replace the one that has the place.
import { readClock, serverNow, timerEnd } from './clock.js';
import { pushAddress } from './history.js';
import { missingChoice } from './steppers.js';

/** The page asks for nothing from so long before the opening until so long after it. */
const QUIET_BEFORE_MS = 2000, QUIET_AFTER_MS = 20000;
/** A form that needs no touch gets its session so long before the opening. */
const PREPARE_BEFORE_MS = 120000;
/** A session stays fresh for longer. HAProxy counts each renewal as a new session. */
const PREPARED_FOR_MS = 1200000;
/** Up to this age, the join itself renews a session. */
const RENEWABLE_FOR_MS = 86400000;
/** A challenge or a check for humans counts for an hour. The page repeats it earlier. */
const PROOF_COUNTS_MS = 3540000, PROOF_REPEATED_MS = 2700000;
/** A check is shown so long before the opening, and so needs no repetition near it. */
const CHECK_BEFORE_MS = 1800000;
/** Least pause before a join is repeated. */
const RESEND_AFTER_S = 5;
/** Interval at which a page without refresh looks for a moved opening. */
const WATCH_MS = 20000;
/**
 * Longest wait for an answer. After the first, DNS names another site if this one is lost. Later
 * requests wait longer, because an overloaded node delays a handshake by up to 25 s.
 */
const FIRST_PATIENCE_MS = 15000, PATIENCE_MS = 30000;

/** @type {Promise<void> | undefined} */
let preparation;
/** Ends with the last request for a session. They take turns, because each replaces the cookie. */
let sessionRequests = Promise.resolve();
let isSending = false, resendTimeout = 0, patienceMs = FIRST_PATIENCE_MS;
/** Whether the button was pressed while the widget of the check was open. */
let joinsAfterCheck = false;

const joinForm = () => /** @type {HTMLFormElement?} */ (document.querySelector('[data-join]'));
/** @param {Document} page */
const isAnnounced = (page) => !!page.querySelector('main[data-state=announced]');
/** NaN without an opening. */
const untilOpening = () => Date.parse(joinForm()?.dataset.opens ?? '') - serverNow();
const isLocked = () => isAnnounced(document) && untilOpening() > 0;

/** Whether a refresh would compete with the joins, or move the form under the buyer's finger. */
export const holdsRefresh = () => isSending || !!resendTimeout
  || (untilOpening() < QUIET_BEFORE_MS && untilOpening() > -QUIET_AFTER_MS);

/** @param {string} address @param {RequestInit} [options] */
async function fetchText(address, options) {
  const patience = new AbortController();
  setTimeout(() => patience.abort(), patienceMs);
  const answer = await fetch(address, { cache: 'no-cache', ...options, signal: patience.signal });
  return { answer, text: await answer.text() };
}

/** @param {string} address @param {RequestInit} [options] */
export async function fetchPage(address, options) {
  const { answer, text } = await fetchText(address, options);
  const page = new DOMParser().parseFromString(text, 'text/html');
  readClock(page, answer.headers);
  return { answer, page };
}

/** @param {Document} page */
export const showPage = (page) =>
  document.dispatchEvent(new CustomEvent('live:show', { detail: page }));

/** Names the time of a step in the tab's storage. A guest's steps do not count for an account. */
const stepKey = (/** @type {string} */ step) => step + (joinForm()?.matches('[data-account]') ? ':account' : '');
/** @param {string} key */
const ageOf = (key) => Date.now() - Number(sessionStorage.getItem(key));

/** @param {() => Promise<void>} request */
const inTurn = (request) => (sessionRequests = sessionRequests.then(request).catch(() => {}));

/** @param {string} key of the step @param {string} [body] */
async function postSession(key, body) {
  const { answer } = await fetchText('/v1/session', { method: 'POST', body });
  if (!answer.ok) return;
  for (const it of [key, stepKey('session-begun-at')]) sessionStorage.setItem(it, String(Date.now()));
}

/** @param {string} [solver] address of the script for the challenge, if one is needed */
async function beginSession(solver) {
  const key = stepKey(solver ? 'challenge-solved-at' : 'session-begun-at');
  const usableMs = solver ? PROOF_REPEATED_MS : RENEWABLE_FOR_MS;
  if (ageOf(key) < (untilOpening() > QUIET_BEFORE_MS ? PREPARED_FOR_MS : usableMs)) return;
  let body;
  if (solver) {
    const { solve } = await import(solver);
    const { nonce, difficulty_bits: bits } = JSON.parse((await fetchText('/v1/challenge')).text);
    body = JSON.stringify({ challenge: { nonce, solution: await solve(nonce, bits) } });
  }
  await postSession(key, body);
}

/** Shows the check for humans if it is due. After a failure, the join leads to a page for it. */
async function startCheck() {
  const box = document.getElementById('human-check'), place = document.getElementById('check-widget');
  if (!box || !place || box.matches('[data-open], [data-failed]')) return;
  const key = stepKey('human-checked-at');
  // In the quiet time, a check that still counts is not repeated.
  const ageMaxMs = holdsRefresh() ? PROOF_COUNTS_MS : PROOF_REPEATED_MS;
  if (isSending || ageOf(key) < ageMaxMs || (isLocked() && untilOpening() > CHECK_BEFORE_MS)) return;

  /** @param {'open' | 'passed' | 'failed'} state */
  const show = (state) => {
    for (const it of ['open', 'passed', 'failed']) {
      box.toggleAttribute(`data-${it}`, it === state);
      if (box.isConnected) document.getElementById(`check-${it}`)?.toggleAttribute('hidden', it !== state);
    }
    box.hidden = false;
    box.querySelector('#check-first')?.setAttribute('hidden', '');
    if (joinsAfterCheck && state !== 'open') joinForm()?.requestSubmit();
  };
  show('open');
  try {
    const { passCheck } = await import(box.dataset.script ?? '');
    const token = await passCheck(place, box.dataset.concert, () => show('failed'));
    if (!isSending) await inTurn(() => postSession(key, JSON.stringify({ human_check: token })));
  } catch { /* The script is blocked. */ }
  show(ageOf(key) < PROOF_REPEATED_MS ? 'passed' : 'failed');
  setTimeout(() => box.removeAttribute('data-failed'), PATIENCE_MS);
}

/** Leads to an open check, after which the form is sent. A second press sends it anyway. */
function askForCheck() {
  const box = document.querySelector('#human-check[data-open]');
  const stillCounts = box && ageOf(stepKey('human-checked-at')) < PROOF_COUNTS_MS;
  joinsAfterCheck = !!box && !stillCounts && !joinsAfterCheck;
  if (!joinsAfterCheck) return false;
  document.getElementById('check-first')?.removeAttribute('hidden');
  box?.scrollIntoView({ block: 'center' });
  return true;
}

/** After a failure, the join gets its session by a redirect, like a plain form. */
function prepare() {
  const data = joinForm()?.dataset;
  if (preparation || isSending || !data || !('session' in data)) return;
  preparation = inTurn(() => beginSession(data.challenge));
  preparation.then(() => setTimeout(() => (preparation = undefined), PATIENCE_MS));
}

/** @param {number} delayMs */
function resendIn(delayMs) {
  clearTimeout(resendTimeout);
  resendTimeout = window.setTimeout(() => {
    resendTimeout = 0;
    joinForm()?.requestSubmit();
  }, delayMs);
}

/** @param {number} seconds that the server asks for */
function resendLater(seconds, leastS = RESEND_AFTER_S) {
  document.getElementById('resending')?.removeAttribute('hidden');
  resendIn(Math.max(seconds || 0, leastS) * 1000 * (1 + Math.random()));
}

/** @param {HTMLFormElement} form @param {URLSearchParams} body */
async function postForm(form, body) {
  const headers = { accept: 'text/html', prefer: 'return=representation' };
  const { answer, page } = await fetchPage(form.action, { method: 'POST', headers, body });
  const isJoin = !body.has('use_code');
  // A sign-in, a challenge, a check and refused cookies have pages of their own.
  if (isJoin && answer.status === 403) return form.submit();
  const isBusy = [408, 429].includes(answer.status) || answer.status > 500;
  if (isJoin && isBusy && !page.querySelector('[data-resend]')) {
    return resendLater(Number(answer.headers.get('retry-after')));
  }
  if (!page.querySelector('main[data-state]')) {
    // The browser has to show what a proxy answers.
    if (isJoin) return form.submit();
    throw new Error('not a page of the shop');
  }
  // The button was enabled, but the clock of this node is a little behind.
  const earlyMs = timerEnd(page) - serverNow();
  if (isJoin && isAnnounced(page) && Math.abs(earlyMs) < QUIET_BEFORE_MS) {
    return resendIn(Math.max(earlyMs, 0) + 100);
  }

  // The answer is a redirect if another region has the reservation.
  const address = new URL(answer.headers.get('content-location') ?? answer.url, location.href);
  if (address.pathname.startsWith('/r/')) pushAddress(address.href);
  for (const script of page.querySelectorAll('script[type=module]')) {
    import(script.getAttribute('src') ?? '');
  }
  showPage(page);
  if (!answer.headers.has('cache-status')) document.dispatchEvent(new Event('live:uncached'));
}

/** @param {HTMLFormElement} form @param {boolean} isJoin false if it only uses a code */
async function sendForm(form, isJoin) {
  const body = new URLSearchParams(isJoin ? '' : 'use_code=true');
  new FormData(form).forEach((value, name) => body.append(name, String(value)));
  clearTimeout(resendTimeout);
  [isSending, resendTimeout] = [true, 0];
  updateButton();
  try {
    await sessionRequests;
    await postForm(form, body);
  } catch (error) {
    const hasWaited = /** @type {Error} */ (error).name === 'AbortError';
    if (hasWaited) patienceMs = PATIENCE_MS;
    // Perhaps only the answer was lost. The same session gets the same place again.
    if (isJoin) resendLater(0, hasWaited ? 1 : RESEND_AFTER_S);
    else document.getElementById('offline')?.removeAttribute('hidden');
  }
  isSending = false;
  updateButton();
}

/** Not `disabled`: the button can have the focus before the opening. */
function updateButton() {
  const button = joinForm()?.querySelector('.primary');
  button?.setAttribute('aria-disabled', String(isSending || isLocked()));
}

/** A refresh would lose the code of this page. This request also keeps the connection open. */
async function watchOpening() {
  const form = joinForm();
  if (!form?.dataset.watch || !isLocked() || holdsRefresh()) return;
  startForm();
  const { answer, page } = await fetchPage(form.dataset.watch);
  if (!answer.ok || form !== joinForm() || holdsRefresh()) return;
  if (timerEnd(page) === timerEnd(document)) return;
  if (form.elements.namedItem('code_seen')) sendForm(form, false);
  else showPage(page);
}

function startForm() {
  const form = joinForm();
  if (form?.dataset.resend) resendLater(Number(form.dataset.resend));
  if (untilOpening() < PREPARE_BEFORE_MS && form?.matches(':valid') && !missingChoice()) prepare();
  startCheck().catch(() => {});
}

/**
 * Leads to the steppers if no ticket is chosen. A new code is sent anyway: it may open a tier.
 * @param {HTMLFormElement} form
 */
function askForTickets(form) {
  const field = missingChoice(), values = new FormData(form);
  if (!field || (values.get('code') && !values.has('code_seen'))) return false;
  document.getElementById('none-chosen')?.removeAttribute('hidden');
  field.scrollIntoView({ block: 'center' });
  field.parentNode?.querySelectorAll('button')[1].focus();
  return true;
}

document.addEventListener('submit', (event) => {
  const form = joinForm();
  // Older browsers do not tell which button was pressed.
  if (!form || event.target !== form || event.submitter === undefined) return;
  event.preventDefault();
  prepare();
  const isJoin = !event.submitter?.matches('[name=use_code]');
  if (!isSending && !(isJoin && (askForTickets(form) || isLocked() || askForCheck()))) sendForm(form, isJoin);
});
for (const name of ['pointerdown', 'focusin', 'input']) {
  document.addEventListener(name, ({ target }) => {
    if (target instanceof Node && joinForm()?.contains(target)) prepare();
  });
}
document.addEventListener('clock:tick', updateButton);
document.addEventListener('live:shown', startForm);
setInterval(() => watchOpening().catch(() => {}), WATCH_MS);
setInterval(() => startCheck().catch(() => {}), WATCH_MS);
startForm();
