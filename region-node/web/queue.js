// Far back in the queue, reads the progress document that all buyers share, and tells live.js when
// the buyer's own page has to be loaded. The element #queue has the buyer's values.
// docs/api/buyers.md describes the document and the rules.

/**
 * @typedef {object} TierProgress
 * @property {string} tier
 * @property {string} availability
 * @property {number} last_served_arrival_ms
 * @property {number} holds
 * @property {[number, number][]} [fronts]
 */
/**
 * @typedef {object} QueueProgress
 * @property {number} epoch
 * @property {[number, number][]} ahead
 * @property {number} decided_per_s
 * @property {TierProgress[]} tiers
 * @property {{from: number, to?: number}[]} undecided
 * @property {number} poll_after_ms
 * @property {string} as_of
 */

/** `PROGRESS_PAUSE_MS` and `FAR_BACK_AHEAD` of limits.rs. */
const PAUSE_MS = 4000, FAR_BACK_AHEAD = 2000;
/** An older document comes from a cache or a node that has lost its source. */
const PROGRESS_AGE_MAX_MS = 10000;
/** The document does not show everything, such as a cancellation on another device. */
const PAGE_AGE_MAX_MS = 300000;
/** A node may show a reservation as it was this long ago. */
const PAGE_LAG_MS = 2000;
/** So many answers in a row without the header of a cache mean that there is none. */
const MISSES_MAX = 3;

/** The buyer's values, if the current page has them. */
function readPlace() {
  const data = document.getElementById('queue')?.dataset;
  if (!data?.url) return undefined;
  const offers = [...document.querySelectorAll('#others [name=first]')];
  return {
    url: data.url,
    offeredTiers: offers.map((offer) => offer.getAttribute('value')),
    epoch: Number(data.epoch),
    arrivalMs: Number(data.arrival),
    shard: Number(data.shard),
    sequence: data.sequence ? Number(data.sequence) : undefined,
    tiers: data.tiers?.split(' ') ?? [],
    need: Number(data.need),
    availability: data.availability,
    ahead: Number(data.ahead),
    shownWaitMs: data.wait === undefined ? undefined : Number(data.wait || Infinity),
    hasChance: 'soon' in data,
    asOfMs: Date.parse(data.asOf ?? ''),
    holdsEndMs: data.until ? Date.parse(data.until) : Infinity,
    pollMs: Number(document.querySelector('main')?.dataset.poll),
  };
}
/** @typedef {NonNullable<ReturnType<typeof readPlace>>} Place */

/** @param {Place} place @param {QueueProgress} progress */
function estimateAhead({ arrivalMs }, { ahead: points }) {
  const next = points.findIndex(([timeMs]) => timeMs > arrivalMs);
  if (next === 0) return 0;
  if (next < 0) return points[points.length - 1]?.[1] ?? 0;
  const [fromMs, from] = points[next - 1], [toMs, to] = points[next];
  return from + (to - from) * (arrivalMs - fromMs) / (toMs - fromMs);
}

/**
 * Infinite beyond a day, as on the page.
 * @param {Place} place @param {QueueProgress} progress
 */
function estimateWaitMs(place, progress) {
  const waitMs = 1000 * estimateAhead(place, progress) / progress.decided_per_s;
  return waitMs <= 86400000 ? waitMs : Infinity;
}

/** @param {Place} place @param {QueueProgress} progress */
function reachedTiers({ tiers, arrivalMs }, progress) {
  return progress.tiers.filter((tier) =>
    tiers.includes(tier.tier) && tier.last_served_arrival_ms >= arrivalMs);
}

/**
 * False for a passed buyer while many earlier ones still wait for as many tickets, or for fewer.
 * @param {Place} place @param {QueueProgress} progress
 */
function isNext(place, progress) {
  return reachedTiers(place, progress).some(({ fronts = [] }) =>
    fronts.every(([need, untilMs]) => need > place.need || untilMs >= place.arrivalMs));
}

/**
 * Whether the page would say the same, apart from a hold and the number of people ahead.
 * @param {Place} place @param {QueueProgress} progress
 */
function isUnchanged(place, progress) {
  const { sequence, shownWaitMs } = place;
  const { from, to = Infinity } = progress.undecided[place.shard] ?? { from: Infinity };
  const tiers = place.tiers.map((name) => progress.tiers.find(({ tier }) => tier === name));
  const waitMs = estimateWaitMs(place, progress), waitsMs = [waitMs, shownWaitMs ?? waitMs];
  // The buyer would give up the place for these.
  const offered = progress.tiers.filter(({ tier }) => place.offeredTiers.includes(tier));
  return progress.epoch === place.epoch
    && Date.parse(progress.as_of) < place.holdsEndMs
    && offered.every(({ availability }) => ['plenty', 'few'].includes(availability))
    && (sequence === undefined || from <= sequence && sequence <= to)
    && tiers.map((tier) => tier?.availability).join(' ') === place.availability
    && estimateAhead(place, progress) >= Math.max(FAR_BACK_AHEAD, place.ahead / 2)
    && Math.max(...waitsMs) <= Math.min(...waitsMs) * 1.2 + 30000;
}

/** @param {string} id @param {string | RegExp} old @param {(old: string) => string} replace */
function replaceText(id, old, replace) {
  const element = document.getElementById(id);
  const texts = element && document.createTreeWalker(element, NodeFilter.SHOW_TEXT);
  while (texts?.nextNode()) {
    const node = texts.currentNode, text = node.nodeValue?.replace(old, replace) ?? '';
    if (text !== node.nodeValue) node.nodeValue = text;
  }
}

/**
 * Lowers the number of people, rounded down to two digits as by the node.
 * @param {number} ahead
 */
function showAhead(ahead) {
  const data = document.getElementById('queue')?.dataset ?? {}, shown = data.people ?? '';
  const unit = 10 ** (Math.floor(Math.log10(ahead)) - 1), people = Math.floor(ahead / unit) * unit;
  // A smaller step may be an error of the interpolation.
  const hasMoved = ahead < Number(data.ahead) * 0.97 && people < Number(shown.replace(/\D/g, ''));
  if (!hasMoved) return;
  const text = String(people).replace(/\B(?=(\d{3})+$)/g, shown.match(/\D+/)?.[0] ?? '');
  replaceText('place', shown, () => text);
  document.title = document.title.replace(shown, text);
  data.people = text;
}

/**
 * Advances the time in "Updated at", which is in the venue's zone.
 * @param {number} timeMs
 */
function showUpdateTime(timeMs) {
  const data = document.getElementById('queue')?.dataset ?? {};
  const seconds = Math.floor(timeMs / 1000) - Number(data.updated);
  if (seconds <= 0) return;
  replaceText('updated', /\d\d:\d\d:\d\d/, (clock) =>
    new Date(Date.parse(`1970-01-01T${clock}Z`) + seconds * 1000).toISOString().slice(11, 19));
  data.updated = String(Math.floor(timeMs / 1000));
}

/** Replaces the polls of a page, and looks for a hold between them. */
export class QueueWatch {
  /** @param {() => void} loadPage @param {() => number} serverNow */
  constructor(loadPage, serverNow) {
    this.loadPage = loadPage;
    this.serverNow = serverNow;
    /** @type {QueueProgress | undefined} The last answer, unless it failed or was too old. */
    this.progress = undefined;
    // The first read is early, to find out whether there is a cache.
    this.misses = MISSES_MAX - 1;
    /** The holds of the buyer's tiers that have served later buyers, and since when it is known. */
    this.holds = { mark: '', sinceMs: 0 };
    /** @type {ReturnType<typeof setTimeout> | undefined} */
    this.timer = undefined;
  }

  /** Leaves out the early read, which would come during the rush, unless a hold can come soon. */
  expectNoCache() {
    const place = readPlace();
    if (!place || place.hasChance || (place.shownWaitMs ?? Infinity) < 2 * place.pollMs) return;
    this.misses = MISSES_MAX;
    this.schedule();
  }

  /** Whether the poll that is due can be left out. */
  async replacesPoll() {
    clearTimeout(this.timer);
    const place = readPlace();
    if (!place || this.serverNow() - place.asOfMs >= PAGE_AGE_MAX_MS) return false;
    const progress = await this.read(place);
    return !!progress && !this.mayHaveHold(place, progress) && isUnchanged(place, progress);
  }

  /** Plans a read before the next poll, if a cache answers it or a hold can come soon. */
  schedule(retryAfterMs = 0) {
    clearTimeout(this.timer);
    const place = readPlace(), pauseMs = place && this.pauseMs(place);
    if (!pauseMs) return;
    const delayMs = Math.max(pauseMs, retryAfterMs) * (1 + Math.random() * 0.3);
    this.timer = setTimeout(() => this.lookForHold(), delayMs);
  }

  /** @param {Place} place */
  pauseMs(place) {
    if (this.misses < MISSES_MAX) return PAUSE_MS;
    if (!this.progress) return undefined;
    const isSoon = place.hasChance || estimateWaitMs(place, this.progress) < 2 * place.pollMs;
    return isSoon ? this.progress.poll_after_ms : undefined;
  }

  /** Other changes wait for the next poll: they concern a whole crowd at the same moment. */
  async lookForHold() {
    const place = readPlace(), progress = place && await this.read(place);
    if (progress && this.mayHaveHold(place, progress) && isNext(place, progress)) this.loadPage();
    else this.schedule();
  }

  /**
   * Small orders pass large ones, so a tier may have served later buyers long ago. From then on,
   * each of its holds may be this buyer's.
   * @param {Place} place @param {QueueProgress} progress
   */
  mayHaveHold(place, progress) {
    const mark = reachedTiers(place, progress).map((tier) => tier.holds).join();
    if (mark !== this.holds.mark) this.holds = { mark, sinceMs: Date.parse(progress.as_of) };
    return mark !== '' && place.asOfMs < this.holds.sinceMs + PAGE_LAG_MS;
  }

  /**
   * Fetches the document, and shows its numbers.
   * @param {Place} place
   */
  async read(place) {
    const request = new AbortController();
    const timeout = setTimeout(() => request.abort(), PAUSE_MS);
    this.progress = undefined;
    this.misses += 1;
    try {
      // A CDN may tell the browser to keep the document for hours.
      const answer = await fetch(place.url, { cache: 'no-cache', signal: request.signal });
      /** @type {QueueProgress} */
      const progress = await answer.json();
      const asOfMs = Date.parse(progress.as_of);
      if (answer.ok && this.serverNow() - asOfMs <= PROGRESS_AGE_MAX_MS) {
        if (answer.headers.has('age') || answer.headers.has('cache-status')) this.misses = 0;
        if (asOfMs > place.asOfMs && isUnchanged(place, progress)) {
          showAhead(estimateAhead(place, progress));
          showUpdateTime(asOfMs);
        }
        this.progress = progress;
      }
    } catch { /* The next poll loads the page. */ }
    clearTimeout(timeout);
    return this.progress;
  }
}
