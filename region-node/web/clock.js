// The server's clock. A personal page carries it in data-now. A page that caches may keep carries
// no time, and Date and Age give only seconds, so its countdown asks /clock once.

/** A slower answer has waited somewhere, and tells the time only roughly. */
const ROUND_TRIP_MAX_MS = 1000;
/** Most time that is assumed for the way of an answer. */
const WAY_BACK_MAX_MS = 150;

let clockOffsetMs = 0, isClockExact = false, tickTimeout = 0;
/** Changes when the phone sets its clock, and on some phones during sleep. */
const clockOrigin = () => Date.now() - performance.now();
let knownOrigin = clockOrigin();

export const serverNow = () => Date.now() + clockOffsetMs;

/**
 * The end of a page's countdown, or NaN.
 * @param {Document} page
 */
export const timerEnd = (page) =>
  Date.parse(page.querySelector('[role=timer]')?.getAttribute('datetime') ?? '');

/**
 * Takes the time from a page, or else from the headers of its answer.
 * @param {Document} page @param {Headers} [headers]
 */
export function readClock(page, headers) {
  if (isClockExact && headers?.get('cache-control')?.includes('public')) return;
  const sent = Date.parse(headers?.get('date') ?? '') + Number(headers?.get('age')) * 1000;
  const now = Date.parse(page.querySelector('main')?.dataset.now ?? '') || (!isClockExact && sent);
  if (now) clockOffsetMs = now - Date.now();
}

async function measureClock() {
  const askedAt = Date.now();
  const answer = await fetch('/clock'), text = await answer.text();
  const tookMs = Date.now() - askedAt, now = answer.ok && Number(text);
  if (now) clockOffsetMs = now + Math.min(tookMs / 2, WAY_BACK_MAX_MS) - Date.now();
  isClockExact = !!now && tookMs < ROUND_TRIP_MAX_MS;
}

/** After a failure, the next refresh asks again. */
function askClock() {
  const isNeeded = document.querySelector('main:not([data-now]) [role=timer], [data-opens]');
  if (isNeeded && !isClockExact) measureClock().then(tick, () => {});
}

/** Sends `clock:tick` now, and whenever the countdown reaches a whole second. */
function tick() {
  if (Math.abs(clockOrigin() - knownOrigin) > ROUND_TRIP_MAX_MS) {
    [knownOrigin, isClockExact] = [clockOrigin(), false];
    askClock();
  }
  const leftMs = timerEnd(document) - serverNow();
  clearTimeout(tickTimeout);
  tickTimeout = window.setTimeout(tick, (leftMs > 0 && leftMs % 1000) || 1000);
  document.dispatchEvent(new Event('clock:tick'));
}

readClock(document);
document.addEventListener('visibilitychange', tick);
for (const name of ['DOMContentLoaded', 'live:shown']) {
  document.addEventListener(name, tick);
  document.addEventListener(name, askClock);
}
