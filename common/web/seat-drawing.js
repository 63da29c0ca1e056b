// Draws a hall as a list box, whose options are the sections from afar and the seats from near.
// Only visible seats have elements, so a stadium is as fast as a theatre.
import { Camera, distance } from './seat-camera.js';
import { STEP, cheapest, rowsOf } from './seat-hall.js';

/**
 * @typedef {import('./seat-hall.js').Point} Point
 * @typedef {import('./seat-hall.js').Block} Block
 * @typedef {Record<string, string | number | boolean>} Attributes
 * @typedef {object} DrawingOwner
 * @property {(seat: number) => Attributes} describeSeat
 * @property {(name: string, free: number[]) => Attributes} describeSection
 * @property {(tier: number) => string} classOfTier
 * @property {(seat: number) => void} tap
 */

/** A hall with fewer seats never shows sections. */
const SMALL_HALL = 1000;
/** Scales at which seats appear, at which a finger can aim at them, and of a close view. */
const SEATS_SCALE = 16 / STEP, FINGER_SCALE = 24 / STEP, CLOSE_SCALE = 44 / STEP;
/** Size of a section's name. */
const NAME_PX = 12;
/** @type {Record<string, number[] | undefined>} */
const ARROWS = { ArrowLeft: [-1, 0], ArrowRight: [1, 0], ArrowUp: [0, -1], ArrowDown: [0, 1] };
/** @type {Record<string, number | undefined>} */
const ZOOM_KEYS = { '+': 2, '=': 2, '-': .5, Escape: 0 };

/** @param {Element} element @param {Attributes} attributes */
function setAttributes(element, attributes) {
  for (const [name, value] of Object.entries(attributes)) {
    if (element.getAttribute(name) !== String(value)) element.setAttribute(name, String(value));
  }
}

/** @param {Element} parent @param {string} tag @param {Attributes} attributes */
function addShape(parent, tag, attributes = {}, text = '') {
  const shape = document.createElementNS('http://www.w3.org/2000/svg', tag);
  setAttributes(shape, attributes);
  shape.textContent = text;
  return parent.appendChild(shape);
}

export class SeatDrawing {
  /**
   * @param {SVGSVGElement} svg @param {import('./seat-hall.js').Hall} hall
   * @param {DrawingOwner} owner
   */
  constructor(svg, hall, owner) {
    this.svg = svg;
    this.hall = hall;
    this.owner = owner;
    const whole = this.addStage();
    this.sectionLayer = addShape(svg, 'g', { class: 'far' });
    this.seatLayer = addShape(svg, 'g', { class: 'near' });
    this.nameLayer = addShape(svg, 'g', { class: 'names', 'aria-hidden': true });
    this.sections = hall.sections.map((blocks, index) => this.addSection(blocks, index));
    /** @type {Map<number, Element>} */
    this.seats = new Map();
    /** The seat at which the keyboard is. From afar, it stands for its section. */
    this.cursor = hall.free.findIndex(Boolean);
    /** @type {Camera} */
    this.camera = new Camera(svg, whole, () => this.drawVisible());
    this.camera.zoom(0);
    svg.addEventListener('click', (event) => this.click(event));
    svg.addEventListener('keydown', (event) => this.press(event));
  }

  /** Returns the area of seats and stage, with a margin. */
  addStage() {
    const { stage, blocks } = this.hall;
    let { left, top, right, bottom } = this.hall.areaOf(blocks);
    if (stage) {
      const height = Math.max(STEP, (right - left) / 20), width = 4 * height;
      // A stage at an edge moves outwards until it covers no seat.
      let { x, y } = stage;
      if (y <= top) y = Math.min(y, top - height - STEP);
      else if (y >= bottom) y = Math.max(y, bottom + height + STEP);
      else if (x <= left) x = Math.min(x, left - width);
      else if (x >= right) x = Math.max(x, right + width);
      const shape = addShape(this.svg, 'g', { class: 'stage', 'aria-hidden': true });
      addShape(shape, 'rect', { x: x - width / 2, y: y - height / 2, width, height, rx: 8 });
      addShape(shape, 'text', { x, y, 'font-size': height * .6 }, this.svg.dataset.stage);
      [left, right] = [Math.min(left, x - width / 2), Math.max(right, x + width / 2)];
      [top, bottom] = [Math.min(top, y - height / 2), Math.max(bottom, y + height / 2)];
    }
    const gap = 1.5 * STEP + (right - left) / 50;
    return { left: left - gap, top: top - gap, right: right + gap, bottom: bottom + gap };
  }

  /** @param {Block[]} blocks @param {number} index */
  addSection(blocks, index) {
    const area = this.hall.areaOf(blocks), name = blocks[0].section ?? '';
    const shape = addShape(this.sectionLayer, 'g', { id: `section-${index}`, role: 'option' });
    addShape(shape, 'path', { d: blocks.map((it) => this.traceRow(it.first, it.end)).join('') });
    const centre = { x: (area.left + area.right) / 2, y: (area.top + area.bottom) / 2 };
    /** @type {Map<number, Element>} The area of each tier, above the grey of the section. */
    const areas = new Map();
    return { blocks, name, shape, centre, areas };
  }

  /** @param {number} first @param {number} end */
  traceRow(first, end) {
    const { x, y } = this.hall;
    const at = (/** @type {number} */ seat) => `${x[seat] | 0} ${y[seat] | 0} `;
    let d = 'M';
    // Every eighth seat is enough for the curve of a row.
    for (let seat = first; seat < end; seat += 8) d += at(seat);
    return d + at(end - 1);
  }

  /** @param {ReturnType<SeatDrawing['addSection']>} section */
  paintTiers({ blocks, shape, areas }) {
    const lines = new Map([...areas.keys()].map((tier) => [tier, '']));
    for (const { tier, first, end } of this.hall.stretchesIn(blocks)) {
      lines.set(tier, (lines.get(tier) ?? '') + this.traceRow(first, end));
    }
    lines.forEach((d, tier) => {
      const area = areas.get(tier) ?? addShape(shape, 'path');
      setAttributes(area, { d, class: this.owner.classOfTier(tier) });
      areas.set(tier, area);
    });
  }

  showsSeats() {
    return this.hall.x.length < SMALL_HALL || this.camera.scale >= SEATS_SCALE;
  }

  /** Shows new states of the seats. */
  update() {
    for (const section of this.sections) {
      const { shape, name, blocks } = section;
      setAttributes(shape, this.owner.describeSection(name, this.hall.freeIn(blocks)));
      this.paintTiers(section);
    }
    this.seats.forEach((shape, seat) => setAttributes(shape, this.owner.describeSeat(seat)));
  }

  drawVisible() {
    const { left, top, right, bottom } = this.camera.visible, isNear = this.showsSeats();
    const area = { left: left - STEP, top: top - STEP, right: right + STEP, bottom: bottom + STEP };
    const visible = new Set(isNear ? this.hall.seatsIn(area) : []);
    this.seats.forEach((shape, seat) => {
      if (!visible.has(seat) && this.seats.delete(seat)) shape.remove();
    });
    // A screen reader follows the order of the elements.
    let next = null;
    for (const seat of [...visible].reverse()) {
      next = this.seats.get(seat) ?? this.seatLayer.insertBefore(this.addSeat(seat), next);
    }

    this.sectionLayer.toggleAttribute('hidden', isNear);
    this.nameLayer.replaceChildren();
    this.nameLayer.setAttribute('font-size', String(isNear ? 14 : NAME_PX / this.camera.scale));
    if (isNear) this.nameRows([...new Set([...visible].map((it) => this.hall.blockOf(it)))]);
    else this.nameSections();
    this.markCursor();
  }

  /** @param {number} seat */
  addSeat(seat) {
    const { x, y } = this.hall.pointOf(seat), name = this.hall.nameOf(seat);
    const place = { id: `seat-${seat}`, role: 'option', transform: `translate(${x} ${y})` };
    const shape = addShape(this.seatLayer, 'g', { ...place, ...this.owner.describeSeat(seat) });
    addShape(shape, 'rect', { x: -15, y: -15, width: STEP, height: STEP, rx: 8 });
    addShape(shape, 'circle', { r: 12 });
    addShape(shape, 'path', { d: 'm-3-3 6 6m0-6-6 6' });
    addShape(shape, 'text', {}, shorten(name));
    this.seats.set(seat, shape);
    return shape;
  }

  /**
   * Names each row before its left end, unless a seat is there.
   * @param {Block[]} blocks
   */
  nameRows(blocks) {
    const { hall } = this;
    const endsOf = (/** @type {Block[]} */ row) => row.flatMap((it) => [it.first, it.end - 1]);
    const allEnds = endsOf(blocks).map((seat) => hall.pointOf(seat));
    for (const row of rowsOf(blocks)) {
      const seat = cheapest(endsOf(row), (it) => hall.x[it]) ?? 0, { x, y } = hall.pointOf(seat);
      const inner = hall.pointOf(seat === hall.blockOf(seat).first ? seat + 1 : seat - 1);
      const at = isNaN(inner.x) ? { x: x - STEP, y } : { x: 2 * x - inner.x, y: 2 * y - inner.y };
      if (allEnds.some((end) => distance(end, at) < .7 * STEP)) continue;
      addShape(this.nameLayer, 'text', at, shorten(row[0].row));
    }
  }

  /** Leaves out names that would cover others. */
  nameSections() {
    const size = NAME_PX / this.camera.scale;
    /** @type {(Point & {half: number})[]} */
    const named = [];
    for (const { name, centre: { x, y } } of this.sections) {
      const half = (name.length + 1) * size * .35;
      const inLine = named.filter((other) => Math.abs(other.y - y) < 1.4 * size);
      if (inLine.some((other) => Math.abs(other.x - x) < other.half + half)) continue;
      named.push({ x, y, half });
      addShape(this.nameLayer, 'text', { x, y }, name);
    }
  }

  cursorSection() {
    const block = this.hall.blockOf(this.cursor);
    return this.sections.find((section) => section.blocks.includes(block));
  }

  markCursor() {
    const shape = this.showsSeats() ? this.seats.get(this.cursor) : this.cursorSection()?.shape;
    this.svg.querySelector('[data-cursor]')?.removeAttribute('data-cursor');
    shape?.setAttribute('data-cursor', '');
    if (shape) setAttributes(this.svg, { 'aria-activedescendant': shape.id });
    else this.svg.removeAttribute('aria-activedescendant');
  }

  /** @param {number} seat */
  goTo(seat, scale = CLOSE_SCALE) {
    this.cursor = seat;
    this.camera.show(this.hall.pointOf(seat), scale);
  }

  /**
   * Shows the free seat of these blocks that is nearest to a point.
   * @param {Block[]} blocks @param {Point} point
   */
  approach(blocks, point) {
    const { hall } = this;
    const seat = cheapest(hall.freeIn(blocks), (it) => distance(hall.pointOf(it), point));
    if (seat !== undefined) this.goTo(seat, FINGER_SCALE);
  }

  /** @param {MouseEvent} event */
  click(event) {
    if (this.camera.hasDragged()) return;
    const shape = /** @type {Element} */ (event.target).closest('[role=option]');
    if (!this.showsSeats()) {
      const { blocks } = this.sections.find((it) => it.shape === shape) ?? this.hall;
      return this.approach(blocks, this.camera.pointAt(event));
    }
    if (shape) this.owner.tap(this.cursor = Number(shape.id.slice('seat-'.length)));
    this.markCursor();
    // The seat stays under the finger, and its neighbours get large enough for the next tap.
    const { scale } = this.camera, box = shape?.getBoundingClientRect();
    const at = box ? { x: box.x + box.width / 2, y: box.y + box.height / 2 } : event;
    if (scale < FINGER_SCALE) this.camera.carry(at, at, CLOSE_SCALE / scale);
  }

  /** @param {KeyboardEvent} event */
  press(event) {
    const arrow = ARROWS[event.key], factor = ZOOM_KEYS[event.key];
    const isOurs = arrow || factor !== undefined || [' ', 'Enter'].includes(event.key);
    if (!isOurs || event.ctrlKey || event.metaKey || event.altKey) return;
    event.preventDefault();
    this.cursor = Math.max(this.cursor, 0);
    const section = this.showsSeats() ? undefined : this.cursorSection();
    if (factor !== undefined) this.goTo(this.cursor, this.camera.scale * factor);
    else if (arrow) this.goTo(this.findNext(arrow, section?.centre), this.camera.scale);
    else if (section) this.approach(section.blocks, section.centre);
    else this.owner.tap(this.cursor);
  }

  /**
   * The next free seat in a direction, or a seat of the next section.
   * @param {number[]} direction @param {Point} [sectionCentre] if sections are shown
   */
  findNext([right, down], sectionCentre) {
    const { hall } = this, from = sectionCentre ?? hall.pointOf(this.cursor);
    const costOf = (/** @type {Point} */ { x, y }) => {
      const ahead = (x - from.x) * right + (y - from.y) * down;
      const aside = Math.abs((x - from.x) * down + (y - from.y) * right);
      return ahead > STEP / 2 ? ahead + 3 * aside : Infinity;
    };
    const next = sectionCentre
      ? cheapest(this.sections, (it) => costOf(it.centre))?.blocks[0].first
      : cheapest(hall.freeIn(hall.blocks), (seat) => costOf(hall.pointOf(seat)));
    return next ?? this.cursor;
  }
}

/**
 * The part of a name that fits on a seat: `7` of `Seat 7`.
 * @param {string} name
 */
const shorten = (name) => (name.length > 3 ? name.match(/\d+\w?|\b\w\w?$/)?.[0] ?? '' : name);
