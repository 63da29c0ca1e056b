// <seat-picker>: the map on which buyers and the box office choose adjacent seats. It only fills
// the form that `data-form` selects; the server decides who gets the seats.
//
// With `data-own`, a hold's seats are exchanged for as many others. Otherwise each tap adds or
// removes a seat, and the form's numbers of tickets follow. The legend names the offered tiers.
import { SeatDrawing } from './seat-drawing.js';
import { Hall, cheapest, compareNames, numbers, parseRun } from './seat-hall.js';

/**
 * @typedef {import('./seat-hall.js').Run} Run
 * @typedef {{tiers: Record<string, {open: boolean, free: string} | undefined>}} FreeSeats
 */

/** Least pause between two requests for the free seats. */
const REFRESH_MS = 2000;

/** @param {string} [address] @param {RequestCache} [cache] */
async function fetchJson(address = '', cache = 'no-cache') {
  const patience = new AbortController();
  setTimeout(() => patience.abort(), 30000);
  const answer = await fetch(address, { cache, signal: patience.signal });
  if (!answer.ok) throw new Error(`${address}: ${answer.status}`);
  return answer.json();
}

/** @param {Run | undefined} run @param {number} seat */
const contains = (run, seat) => !!run && seat >= run.first && seat < run.first + run.length;
/** @param {HTMLInputElement} field */
const tierOfField = (field) => field.name.split('.')[1];
/**
 * Adds a word such as "Row" to a name that has none.
 * @param {string} [pattern] @param {string} [name]
 */
const withWord = (pattern = '', name = '') =>
  (/^[\dA-Z]{0,3}\w$/.test(name) ? pattern.replace('%', name) : name);

class SeatChoice {
  /** @param {HTMLElement} root @param {Hall} hall @param {FreeSeats} free */
  constructor(root, hall, free) {
    this.root = root;
    this.hall = hall;
    this.data = root.dataset;
    this.form = /** @type {HTMLFormElement} */ (document.querySelector(this.data.form ?? ''));
    const fields = [...this.form.querySelectorAll('input')];
    this.seatField = fields.find((field) => field.name === 'first_seat');
    this.counts = fields.filter((field) => field.type === 'number');
    this.tiers = [...root.querySelectorAll('li')].filter((item) => item.dataset.tier);
    this.own = this.data.own ? parseRun(this.data.own) : undefined;
    /** @type {Run | undefined} */
    this.chosen = undefined;
    /** The first seat of the last choice. It stays while the number of tickets is 0. */
    this.anchor = parseInt(this.seatField?.value ?? this.wish()?.getItem(this.wishKey()) ?? '');
    /** The tickets that were entered as numbers. */
    this.typed = this.readCounts();
    this.isClosed = false;
    /** Name of the text that says why the last tap had no effect. */
    this.refusal = '';

    this.setFree(free);
    const svg = /** @type {SVGSVGElement} */ (root.querySelector('svg'));
    /** @type {SeatDrawing} */
    this.drawing = new SeatDrawing(svg, hall, this);
    // A form that the box office sends again must stay as it was, also if its seats are taken now.
    const sent = { first: this.anchor, length: this.typed.length };
    if (this.seatField && sent.length && !isNaN(hall.x[sent.first])) this.choose(sent);
    else this.followCounts();
    const near = Number(this.data.near ?? this.own?.first ?? this.anchor);
    if (!isNaN(hall.x[near])) this.drawing.goTo(near, this.data.near ? undefined : 0);

    this.form.addEventListener('input', (event) => {
      const isCount = this.counts.some((field) => field === event.target);
      // The shop's steppers first clear the other tiers.
      if (isCount && !(event instanceof CustomEvent)) setTimeout(() => this.followCounts());
    });
    for (const button of root.querySelectorAll('button')) {
      button.onclick = () => this.drawing.camera.zoom(Number(button.value));
    }
  }

  /** Keeps the choice of a concert's page for `seat-wish.js`. */
  wish() {
    return this.data.concert ? sessionStorage : undefined;
  }

  wishKey() {
    return `seats ${this.data.concert}`;
  }

  /** @param {FreeSeats} free */
  setFree(free) {
    const tiers = this.tiers.map((item) => free.tiers[item.dataset.tier ?? '']);
    this.hall.free.fill(0);
    tiers.forEach((tier, index) => {
      if (!tier?.open) return;
      if (this.data.free?.includes('format=bits')) this.hall.addFreeBits(index + 1, tier.free);
      else this.hall.addFreeRuns(index + 1, tier.free);
    });
    this.hall.addFreeRuns(1, this.data.own ?? '');
    this.isClosed = tiers.some((tier) => tier && !tier.open);
  }

  /** @param {number} seat @returns {HTMLElement | undefined} the legend's item, if it is free */
  tierOf(seat) {
    return this.tiers[this.hall.free[seat] - 1];
  }

  /** @param {Run} run */
  nameRun({ first, length }) {
    const { data, hall } = this, { section, row } = hall.blockOf(first);
    const names = numbers(first, first + length).map((it) => hall.nameOf(it)).sort(compareNames);
    const pattern = withWord('', names[0]) ? '%' : data[length > 1 ? 'seats' : 'seat'];
    const seats = pattern?.replace('%', () => names.join(', '));
    const parts = [withWord(data.section, section), withWord(data.row, row), seats];
    return parts.filter(Boolean).join(', ');
  }

  /** @param {number} seat */
  describeSeat(seat) {
    const tier = this.tierOf(seat), isOwn = contains(this.own, seat);
    const key = isOwn ? this.root.querySelector('li.own') : tier;
    const state = (key ?? this.root.querySelector('li.taken'))?.textContent;
    return {
      class: key?.className ?? 'taken',
      'aria-label': `${this.nameRun({ first: seat, length: 1 })}: ${state}`,
      'aria-selected': !!tier && contains(this.chosen, seat),
      'aria-disabled': !tier,
    };
  }

  /** @param {string} name @param {number[]} free */
  describeSection(name, free) {
    const counts = this.tiers.map(() => 0);
    for (const seat of free) counts[this.hall.free[seat] - 1]++;
    const inWords = (/** @type {number} */ count) => this.data.count?.replace('%', String(count));
    const offers = this.tiers.flatMap((tier, index) =>
      (counts[index] ? [tier.textContent, inWords(counts[index])] : []));
    const parts = [withWord(this.data.section, name), ...free.length ? offers : [inWords(0)]];
    return { 'aria-label': parts.filter(Boolean).join(', '), 'aria-disabled': !free.length };
  }

  /** @param {number} tier counted from 1 */
  classOfTier(tier) {
    return this.tiers[tier - 1].className;
  }

  /** @param {Run} run */
  breaksRule(run) {
    const hasRule = this.tierOf(run.first)?.hasAttribute('data-no-singles');
    return hasRule && run.first !== this.own?.first && this.hall.leavesSingleSeat(run);
  }

  /** @param {number} seat */
  tap(seat) {
    if (!this.tierOf(seat)) return;
    if (!this.own) return this.toggle(seat);
    // The run moves as little as it can, so that tapping each wanted seat ends with these seats.
    const from = this.chosen?.first ?? seat, penalty = this.hall.x.length;
    const run = cheapest(this.hall.runsWith(seat, this.own.length),
      (it) => Math.abs(it.first - from) + (this.breaksRule(it) ? penalty : 0));
    this.choose(run, run ? '' : 'narrow');
  }

  /** @param {number} seat */
  toggle(seat) {
    let run = { first: seat, length: 1 };
    const tier = this.tierOf(seat)?.dataset.tier;
    const fields = this.counts.filter((field) => tierOfField(field) === tier);
    if (this.chosen && this.hall.isFree(this.chosen)) {
      const { first, length } = this.chosen;
      const longer = { first: Math.min(first, seat), length: length + 1 };
      if (seat === first) run = { first: first + 1, length: length - 1 };
      else if (contains(this.chosen, seat)) run = { first, length: seat - first };
      else if ([first - 1, first + length].includes(seat) && this.hall.isFree(longer)) run = longer;
    }
    if (run.length > Number(fields[0].max)) return this.choose(this.chosen, 'most');

    // Prices that were entered before the seats are used first.
    const typed = this.typed.filter((field) => fields.includes(field));
    const tickets = numbers(0, run.length).map((index) => typed[index] ?? fields[0]);
    for (const field of this.counts) {
      field.value = String(tickets.filter((it) => it === field).length);
    }
    fields[0].dispatchEvent(new CustomEvent('input', { bubbles: true }));
    this.anchor = run.length ? run.first : NaN;
    this.choose(run.length ? run : undefined);
  }

  /** The field of each ticket in the form. */
  readCounts() {
    return this.counts.flatMap((field) =>
      numbers(0, Math.min(Number(field.value), Number(field.max))).map(() => field));
  }

  /** Gives the choice as many seats as the form has tickets. */
  followCounts() {
    this.typed = this.readCounts();
    const tier = this.tierOf(this.anchor)?.dataset.tier, { length } = this.typed;
    const isSameTier = length > 0 && this.typed.every((field) => tierOfField(field) === tier);
    if (!isSameTier) return this.choose(undefined);
    const run = this.hall.runsWith(this.anchor, length).pop();
    this.choose(run, run ? '' : 'narrow');
  }

  /** @param {Run | undefined} run */
  choose(run, refusal = '') {
    [this.chosen, this.refusal] = [run, refusal];
    if (this.seatField) this.seatField.value = String(run?.first ?? '');
    if (run) this.wish()?.setItem(this.wishKey(), `${run.first} ${run.length}`);
    else this.wish()?.removeItem(this.wishKey());
    this.show();
  }

  /** Taken seats stay chosen, so that nobody gets others without being told. */
  show() {
    const { chosen, data } = this, isFree = chosen && this.hall.isFree(chosen);
    let problem = this.refusal;
    if (isFree && this.breaksRule(chosen)) problem = problem || 'single';
    else if (!isFree && this.isClosed) problem = 'closed';
    else if (!isFree && chosen) problem = 'gone';
    const texts = [chosen ? this.nameRun(chosen) : data.hint, data[problem]];
    this.root.querySelectorAll('[role=status] p').forEach((line, index) => {
      if (line.textContent !== (texts[index] ?? '')) line.textContent = texts[index] ?? '';
    });
    if (this.own) {
      this.form.querySelector('.primary')?.toggleAttribute('disabled', !isFree);
      this.form.querySelector('.bar b')?.replaceChildren(isFree ? this.nameRun(chosen) : '');
    }
    this.drawing.update();
  }

  /** Runs while the map is on the page. After a failure, the last state stays. */
  async watch() {
    for (let pauseMs = REFRESH_MS; this.root.isConnected;) {
      await new Promise((resolve) => setTimeout(resolve, pauseMs * (1 + Math.random() * .3)));
      if (document.hidden || !this.root.isConnected) continue;
      const free = await fetchJson(this.data.free).catch(() => {});
      if (free) this.setFree(free);
      this.show();
      // People are waiting, or the server is busy.
      pauseMs = free && !this.isClosed ? REFRESH_MS : 5 * REFRESH_MS;
    }
  }
}

// After an upgrade of the nodes, a page may import this script under a second address.
if (!customElements.get('seat-picker')) {
  customElements.define('seat-picker', class extends HTMLElement {
    async connectedCallback() {
      this.hidden = false;
      try {
        const requests = [fetchJson(this.dataset.plan, 'default'), fetchJson(this.dataset.free)];
        const [plan, free] = await Promise.all(requests);
        if (!this.isConnected) return;
        new SeatChoice(this, new Hall(plan), free).watch();
        document.querySelector('[data-seat-list]')?.removeAttribute('open');
        requestAnimationFrame(() => setTimeout(() => performance.mark('seat-picker-usable')));
      } catch (error) {
        // The page then works as it does without scripts.
        this.hidden = true;
        throw error;
      }
    }
  });
}
