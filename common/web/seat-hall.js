// The positions and names of a seat map's seats, and which of them are free. Touches no page.

/**
 * @typedef {{x: number, y: number}} Point
 * @typedef {{left: number, top: number, right: number, bottom: number}} Area
 * @typedef {{section?: string, row: string, seats: (number|string)[], x?: number[], y?: number[]}}
 *   PlanBlock
 * @typedef {{blocks: PlanBlock[], stage?: Point}} Plan
 * @typedef {PlanBlock & {first: number, end: number}} Block
 * @typedef {{first: number, length: number}} Run
 */

/** Distance between neighbours, in the units of the drawing. */
export const STEP = 30;

/** @param {number} first @param {number} end */
export function numbers(first, end) {
  const all = [];
  for (let number = first; number < end; number++) all.push(number);
  return all;
}

/** @param {string} text such as `0-5` or `9` */
export function parseRun(text) {
  const [first, last] = text.split('-').map(Number);
  return { first, length: (last ?? first) - first + 1 };
}

/** @param {Block[]} blocks @param {(block: Block) => string} nameOf */
function groupBlocks(blocks, nameOf) {
  /** @type {Map<string, Block[]>} */
  const groups = new Map();
  for (const block of blocks) {
    if (!groups.get(nameOf(block))?.push(block)) groups.set(nameOf(block), [block]);
  }
  return [...groups.values()];
}

/** @param {Block[]} blocks */
export const rowsOf = (blocks) => groupBlocks(blocks, (it) => `${it.section}\n${it.row}`);

export const compareNames = new Intl.Collator('en', { numeric: true }).compare;

/**
 * The item with the lowest finite cost.
 * @template Item @param {Item[]} items @param {(item: Item) => number} costOf
 */
export function cheapest(items, costOf) {
  let best, lowest = Infinity;
  for (const item of items) {
    const cost = costOf(item);
    if (cost < lowest) [best, lowest] = [item, cost];
  }
  return best;
}

/** Arrays have the seats' numbers as their index. One number is skipped after each block. */
export class Hall {
  /** @param {Plan} plan */
  constructor(plan) {
    let next = 0;
    this.blocks = plan.blocks.map((block) => {
      const first = next, { seats } = block;
      next += (typeof seats[2] === 'number' ? seats[2] : seats.length) + 1;
      return Object.assign(block, { first, end: next - 1 });
    });
    this.sections = groupBlocks(this.blocks, (block) => block.section ?? '');
    this.x = new Float32Array(next).fill(NaN);
    this.y = this.x.slice();
    this.blockIndex = new Uint32Array(next);
    this.blocks.forEach(({ first, end }, index) => this.blockIndex.fill(index, first, end));
    /** The tier of each free seat, counted from 1. 0 for all other seats. */
    this.free = new Uint8Array(next);
    /** @type {Point | undefined} */
    this.stage = undefined;
    if (plan.blocks[0].x?.length) this.placeByCoordinates(plan.stage);
    else this.placeOnGrid();
  }

  /** @param {Point} [stage] */
  placeByCoordinates(stage) {
    const distances = [];
    for (const { first, x = [], y = [] } of this.blocks) {
      for (let index = 0, left = 0, top = 0; index < x.length; index++) {
        this.x[first + index] = left += x[index];
        this.y[first + index] = top += y[index];
      }
      if (x[1] || y[1]) distances.push(Math.hypot(x[1], y[1]));
    }
    const { left, top, right, bottom } = this.areaOf(this.blocks);
    const evenSpread = Math.max(right - left, bottom - top, 1) / Math.sqrt(this.x.length);
    const scale = STEP / (Float32Array.from(distances).sort()[distances.length >> 1] ?? evenSpread);
    for (let seat = 0; seat < this.x.length; seat++) {
      this.x[seat] *= scale;
      this.y[seat] *= scale;
    }
    if (stage) this.stage = { x: stage.x * scale, y: stage.y * scale };
  }

  /** Places sections like words on a page, with one line for each row. */
  placeOnGrid() {
    const width = Math.sqrt(this.x.length) * STEP;
    let left = 0, top = 0, bottom = 0;
    for (const section of this.sections) {
      if (left > width) [left, top] = [0, bottom + 3 * STEP];
      rowsOf(section).forEach((row, line) => this.placeRow(row, left, top + line * 1.2 * STEP));
      const area = this.areaOf(section);
      [left, bottom] = [area.right + 4 * STEP, Math.max(bottom, area.bottom)];
    }
  }

  /** @param {Block[]} row @param {number} x @param {number} y */
  placeRow(row, x, y) {
    /** @param {number} one @param {number} other */
    const compare = (one, other) => compareNames(this.nameOf(one), this.nameOf(other));
    for (const { first, end } of row.sort((one, other) => compare(one.first, other.first))) {
      const seats = numbers(first, end);
      if (compare(first, end - 1) > 0) seats.reverse();
      seats.forEach((seat, index) => (this.x[seat] = x + index * STEP));
      this.y.fill(y, first, end);
      x += (seats.length + 1) * STEP;
    }
  }

  /** @param {Block[]} blocks @returns {Area} */
  areaOf(blocks) {
    const { x, y } = this;
    let left = Infinity, top = Infinity, right = -Infinity, bottom = -Infinity;
    for (const { first, end } of blocks) {
      for (let seat = first; seat < end; seat++) {
        if (x[seat] < left) left = x[seat];
        if (x[seat] > right) right = x[seat];
        if (y[seat] < top) top = y[seat];
        if (y[seat] > bottom) bottom = y[seat];
      }
    }
    return { left, top, right, bottom };
  }

  /** @param {Area} area */
  seatsIn({ left, top, right, bottom }) {
    const { x, y } = this, seats = [];
    for (let seat = 0; seat < x.length; seat++) {
      if (x[seat] > left && x[seat] < right && y[seat] > top && y[seat] < bottom) seats.push(seat);
    }
    return seats;
  }

  /** @param {Block[]} blocks */
  freeIn(blocks) {
    const seats = [];
    for (const { first, end } of blocks) {
      for (let seat = first; seat < end; seat++) if (this.free[seat]) seats.push(seat);
    }
    return seats;
  }

  /**
   * The parts of rows whose free seats are of one tier. Taken seats do not divide a part, so that
   * a stadium that is half sold has no more of them than an empty one.
   * @param {Block[]} blocks
   */
  stretchesIn(blocks) {
    /** @type {{tier: number, first: number, end: number}[]} */
    const stretches = [];
    for (const { first, end } of blocks) {
      let last = { tier: 0, first, end };
      for (let seat = first; seat < end; seat++) {
        const tier = this.free[seat];
        if (!tier) continue;
        if (tier !== last.tier) stretches.push(last = { tier, first: seat, end });
        last.end = seat + 1;
      }
    }
    return stretches;
  }

  /** @param {number} seat */
  pointOf(seat) {
    return { x: this.x[seat], y: this.y[seat] };
  }

  /** @param {number} seat */
  blockOf(seat) {
    return this.blocks[this.blockIndex[seat]];
  }

  /** @param {number} seat */
  nameOf(seat) {
    const { seats, first } = this.blockOf(seat), [start, step] = seats, index = seat - first;
    return String(typeof start === 'number' ? start + Number(step) * index : seats[index]);
  }

  /** @param {number} tier @param {string} text such as `0-5,9` */
  addFreeRuns(tier, text) {
    for (const { first, length } of text.split(',').filter(Boolean).map(parseRun)) {
      this.free.fill(tier, first, first + length);
    }
  }

  /** @param {number} tier @param {string} base64 one bit for each seat, the lowest first */
  addFreeBits(tier, base64) {
    const bytes = atob(base64);
    for (let seat = 0; seat < 8 * bytes.length; seat++) {
      if ((bytes.charCodeAt(seat >> 3) >> (seat & 7)) & 1) this.free[seat] = tier;
    }
  }

  /**
   * Whether all seats are free and of one tier.
   * @param {Run} run
   */
  isFree({ first, length }) {
    const tier = this.free[first];
    return tier > 0 && numbers(first, first + length).every((seat) => this.free[seat] === tier);
  }

  /**
   * The node's rule on single seats, for a free run.
   * @param {Run} run
   */
  leavesSingleSeat({ first, length }) {
    const isFree = (/** @type {number} */ seat) => this.free[seat] === this.free[first];
    const [before, after] = [[first - 1, first - 2], [first + length, first + length + 1]]
      .map(([next, beyond]) => (isFree(next) ? 1 + Number(isFree(beyond)) : 0));
    return (before === 1 || after === 1) && before + after > 1;
  }

  /**
   * The free runs of this length that contain a seat.
   * @param {number} seat @param {number} length
   */
  runsWith(seat, length) {
    const runs = numbers(seat - length + 1, seat + 1).map((first) => ({ first, length }));
    return runs.filter((run) => this.isFree(run));
  }
}
