// Saves the seals of a draw before its round is public, and checks an entry afterwards.
// The formats are those of docs/api/draw-file.md. #draw-values carries the draw, #receipt the entry's proof.

/** @typedef {{ terms: string, seals: string[] }} SavedSeals */
/** @typedef {'passed' | 'failed' | 'partly' | 'unsaved' | 'early'} CheckResult */

// drand's quicknet.
const GENESIS_S = 1692803367, PERIOD_S = 3;

/** @type {number[]} */
const PRIMES = [];
for (let candidate = 2; PRIMES.length < 64; candidate++) {
  if (PRIMES.every(prime => candidate % prime)) PRIMES.push(candidate);
}
/** @param {number} root */
const fraction = root => (root % 1) * 2 ** 32 | 0;
const INITIAL_STATE = PRIMES.slice(0, 8).map(prime => fraction(Math.sqrt(prime)));
const ROUND_CONSTANTS = PRIMES.map(prime => fraction(Math.cbrt(prime)));
/** @param {number} word @param {number} bits */
const rotate = (word, bits) => word >>> bits | word << 32 - bits;

/**
 * SHA-256 (FIPS 180-4) in hexadecimal. Browsers offer their own only to pages with HTTPS.
 * @param {number[]} bytes
 */
function sha256(bytes) {
  const padded = new Uint8Array(Math.ceil((bytes.length + 9) / 64) * 64), view = new DataView(padded.buffer);
  padded.set([...bytes, 0x80]);
  view.setUint32(padded.length - 4, bytes.length * 8);
  let state = INITIAL_STATE;
  for (let block = 0; block < padded.length; block += 64) {
    const words = Array.from({ length: 16 }, (_, i) => view.getInt32(block + 4 * i));
    for (let i = 16; i < 64; i++) {
      const x = words[i - 15], y = words[i - 2];
      const mixed = (rotate(x, 7) ^ rotate(x, 18) ^ x >>> 3) + (rotate(y, 17) ^ rotate(y, 19) ^ y >>> 10);
      words.push(words[i - 16] + words[i - 7] + mixed | 0);
    }
    const last = words.reduce(([a, b, c, d, e, f, g, h], word, i) => {
      const t1 = h + (rotate(e, 6) ^ rotate(e, 11) ^ rotate(e, 25)) + (e & f ^ ~e & g) + ROUND_CONSTANTS[i] + word;
      const t2 = (rotate(a, 2) ^ rotate(a, 13) ^ rotate(a, 22)) + (a & b ^ a & c ^ b & c);
      return [t1 + t2 | 0, a, b, c, d + t1 | 0, e, f, g];
    }, state);
    state = state.map((word, i) => word + last[i] | 0);
  }
  return state.map(word => (word >>> 0).toString(16).padStart(8, '0')).join('');
}

/** @param {string} text */
const ascii = text => [...new TextEncoder().encode(text)];
/** @param {string} hex */
const unhex = hex => (hex.match(/../g) ?? []).map(pair => parseInt(pair, 16));

/**
 * The root to which a path leads (RFC 9162, 2.1.1); undefined if its length is wrong.
 * @param {string} leaf @param {number} index @param {number} size @param {string[]} path
 * @returns {string | undefined}
 */
function rootFromPath(leaf, index, size, path) {
  if (size < 2) return index === 0 && !path.length ? leaf : undefined;
  if (!path.length) return undefined;
  const left = 2 ** (31 - Math.clz32(size - 1)), sibling = path[path.length - 1], rest = path.slice(0, -1);
  const own = index < left ? rootFromPath(leaf, index, left, rest) : rootFromPath(leaf, index - left, size - left, rest);
  return own && sha256([1, ...unhex(index < left ? own + sibling : sibling + own)]);
}

/**
 * Browsers may refuse storage.
 * @param {string} key
 */
function load(key) {
  try {
    return JSON.parse(localStorage.getItem(`boxoffice ${key}`) ?? 'null');
  } catch {
    return null;
  }
}

/**
 * Returns what is stored afterwards.
 * @param {string} key @param {unknown} value
 */
function save(key, value) {
  try {
    localStorage.setItem(`boxoffice ${key}`, JSON.stringify(value));
  } catch { /* The page then says that nothing was saved. */ }
  return load(key);
}

/** @param {string} seal */
const regionOf = seal => seal.split(' ')[1];

/**
 * Keeps the first seal of each region. Only this device's own clock shows that it came before the round.
 * @param {string} key @param {string} terms @param {string[]} seals @param {boolean} isEarly
 * @returns {SavedSeals | null}
 */
function saveSeals(key, terms, seals, isEarly) {
  /** @type {SavedSeals | null} */
  const saved = load(`seals ${key}`);
  const known = saved?.seals ?? [], added = seals.filter(seal => !known.map(regionOf).includes(regionOf(seal)));
  if (!isEarly || !added.length || saved && saved.terms !== terms) return saved;
  return save(`seals ${key}`, { terms, seals: [...known, ...added].sort() });
}

/**
 * @param {SavedSeals | null} saved @param {string} terms @param {string[]} seals @param {boolean} isEarly
 * @returns {CheckResult}
 */
function checkSeals(saved, terms, seals, isEarly) {
  if (!saved) return isEarly ? 'early' : 'unsaved';
  // Until the winners are drawn, another region of the shop may not have all lists yet.
  const isFinal = ['drawn', 'done'].includes(document.querySelector('main')?.dataset.state ?? '');
  /** @param {string} seal */
  const isKept = seal => seals.includes(seal) || !isFinal && !seals.map(regionOf).includes(regionOf(seal));
  if (saved.terms !== terms || !saved.seals.every(isKept)) return 'failed';
  return seals.every(seal => saved.seals.includes(seal)) ? 'passed' : 'partly';
}

/**
 * @param {HTMLElement} receipt @param {string} request
 * @param {string} terms @param {string[]} seals @param {string} beacon
 * @returns {Record<string, boolean>}
 */
function checkEntry(receipt, request, terms, seals, beacon) {
  const [line, path, number] = ['line', 'path', 'number'].map(id => document.getElementById(id)?.textContent ?? '');
  const [person, concert, entry, quantity, least, wishes = ''] = line.split(' ');
  const [region, ...asked] = request.split(' ');
  /** @param {string} [list] */
  const sorted = (list = '') => list.split(',').sort().join();
  const tiers = wishes.replace(/(^|,)\d+:/g, '$1');
  const isAsked = [concert, entry, quantity, least, sorted(tiers)].join() === [...asked.slice(0, 4), sorted(asked[4])].join();

  const [, , count, root] = seals.find(seal => regionOf(seal) === region)?.split(' ') ?? [];
  const leaf = sha256([0, ...ascii(line)]), index = Number(receipt.dataset.index);
  const found = rootFromPath(leaf, index, Number(count) + 1, path.split(' ').filter(Boolean));
  const checks = { entry: isAsked && sorted(wishes) === sorted(receipt.dataset.wishes), path: !!root && found === root };
  if (!number) return checks;

  const seed = sha256([...ascii(`boxoffice-draw-1 ${terms.split(' ')[1]}\n`), ...unhex(beacon)]);
  return { ...checks, number: sha256(unhex(seed + person)) === number };
}

/** @param {SavedSeals} saved */
function offerFile(saved) {
  const offer = document.querySelector('[data-saved]');
  const text = [saved.terms, ...saved.seals, ''].join('\n');
  offer?.querySelector('a')?.setAttribute('href', `data:text/plain,${encodeURIComponent(text)}`);
  offer?.removeAttribute('hidden');
}

/** @param {Record<string, CheckResult>} results */
function show(results) {
  for (const text of document.querySelectorAll('[data-check]')) {
    text.toggleAttribute('hidden', results[text.getAttribute('data-check') ?? ''] !== text.getAttribute('data-result'));
  }
  const hasFailed = Object.values(results).includes('failed'), alert = document.getElementById('check-failed');
  alert?.toggleAttribute('hidden', !hasFailed);
  if (hasFailed) alert?.focus();
}

/** @type {HTMLElement | null} */
let checked = null;

// live.js replaces the element when its values change.
function update() {
  const values = document.getElementById('draw-values');
  if (values === checked || !values?.dataset.terms) return;
  checked = values;
  const { terms, beacon = '', request = '' } = values.dataset;
  const seals = (values.dataset.seals ?? '').split(',').filter(Boolean);
  // The check uses the join and the draw as this browser saw them first.
  const first = { request, key: values.dataset.key }, entryKey = `entry ${location.pathname.split('/')[2]}`;
  const own = request && (load(entryKey) ?? save(entryKey, first)) || first;
  const isEarly = !beacon && Date.now() / 1000 < GENESIS_S + (Number(terms.split(' ')[2]) - 1) * PERIOD_S;
  const saved = saveSeals(own.key, terms, seals, isEarly);
  if (saved) offerFile(saved);

  const receipt = document.getElementById('receipt');
  const checks = receipt ? checkEntry(receipt, own.request, terms, seals, beacon) : {};
  const results = Object.entries(checks).map(([name, isRight]) => [name, isRight ? 'passed' : 'failed']);
  show({ ...Object.fromEntries(results), seals: checkSeals(saved, terms, seals, isEarly) });
}

new MutationObserver(update).observe(document.body, { childList: true, subtree: true });
update();
