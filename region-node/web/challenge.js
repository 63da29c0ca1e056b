// Solves the challenge of the form, and sends the form. SHA-256 (FIPS 180-4) is computed here:
// `crypto.subtle` is missing on pages without HTTPS, and slow for many short texts.

/** Length of a solution. Ten decimal digits allow far more tries than the hardest challenge needs. */
const DIGITS = 10;
/** Tries between two pauses, in which the browser can draw the page. */
const TRIES_PER_TURN = 50000;

/** @type {number[]} */
const primes = [];
for (let number = 2; primes.length < 64; number++) {
  if (primes.every((prime) => number % prime)) primes.push(number);
}
/** @param {number} root */
const fractionBits = (root) => (root % 1) * 2 ** 32;
const INITIAL_STATE = Int32Array.from(primes.slice(0, 8).map(Math.sqrt), fractionBits);
const ROUND_CONSTANTS = Int32Array.from(primes.map(Math.cbrt), fractionBits);
const words = new Int32Array(64);

/** @param {number} word @param {number} bits */
const rotate = (word, bits) => (word >>> bits) | (word << (32 - bits));

/**
 * Adds the 64 bytes at `offset` to the state of a hash.
 * @param {Int32Array} state @param {DataView} message @param {number} offset
 */
function addBlock(state, message, offset) {
  for (let i = 0; i < 16; i++) words[i] = message.getInt32(offset + 4 * i);
  for (let i = 16; i < 64; i++) {
    const x = words[i - 15], y = words[i - 2];
    words[i] = words[i - 16] + (rotate(x, 7) ^ rotate(x, 18) ^ (x >>> 3))
      + words[i - 7] + (rotate(y, 17) ^ rotate(y, 19) ^ (y >>> 10));
  }
  let a = state[0], b = state[1], c = state[2], d = state[3];
  let e = state[4], f = state[5], g = state[6], h = state[7];
  for (let i = 0; i < 64; i++) {
    const first = (h + (rotate(e, 6) ^ rotate(e, 11) ^ rotate(e, 25)) + ((e & f) ^ (~e & g))
      + ROUND_CONSTANTS[i] + words[i]) | 0;
    const second = (rotate(a, 2) ^ rotate(a, 13) ^ rotate(a, 22)) + ((a & b) ^ (a & c) ^ (b & c));
    h = g; g = f; f = e; e = (d + first) | 0;
    d = c; c = b; b = a; a = (first + second) | 0;
  }
  state[0] += a; state[1] += b; state[2] += c; state[3] += d;
  state[4] += e; state[5] += f; state[6] += g; state[7] += h;
}

/**
 * Finds digits for which SHA-256 of `nonce:digits` begins with `bits` zero bits (at most 32).
 * @param {string} nonce @param {number} bits
 */
export async function solve(nonce, bits) {
  const text = new TextEncoder().encode(`${nonce}:${'0'.repeat(DIGITS)}`);
  const bytes = new Uint8Array(Math.ceil((text.length + 9) / 64) * 64);
  const message = new DataView(bytes.buffer);
  bytes.set([...text, 0x80]);
  message.setUint32(bytes.length - 4, text.length * 8);

  // The blocks before the first digit never change.
  const firstDigit = text.length - DIGITS, fixedBytes = firstDigit - (firstDigit % 64);
  const fixedState = INITIAL_STATE.slice(), state = new Int32Array(8);
  for (let at = 0; at < fixedBytes; at += 64) addBlock(fixedState, message, at);

  for (let tries = 1; ; tries++) {
    state.set(fixedState);
    for (let at = fixedBytes; at < bytes.length; at += 64) addBlock(state, message, at);
    if (Math.clz32(state[0]) >= bits) {
      return String.fromCharCode(...bytes.subarray(firstDigit, text.length));
    }
    // Counts up in ASCII: 0x30 to 0x39 are the digits.
    for (let at = text.length - 1; ++bytes[at] > 0x39; at--) bytes[at] = 0x30;
    if (tries % TRIES_PER_TURN === 0) await new Promise((resume) => setTimeout(resume));
  }
}

/** @param {string} shown id of the one step that is visible */
function showStep(shown) {
  for (const id of ['needs-script', 'solving', 'solved']) {
    document.getElementById(id)?.toggleAttribute('hidden', id !== shown);
  }
}

const form = /** @type {HTMLFormElement} */ (document.getElementById('challenge'));
/** @param {string} name */
const field = (name) => /** @type {HTMLInputElement} */ (form.elements.namedItem(name));
// The page of a concert has no such form, and only imports `solve`.
if (form) {
  showStep('solving');
  solve(field('nonce').value, Number(form.dataset.bits)).then((solution) => {
    field('solution').value = solution;
    showStep('solved');
    if ('send' in form.dataset) form.submit();
  });
}
