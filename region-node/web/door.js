// Checks tickets with the camera of a phone.
//
// The region decides whether a ticket is used for the first time. While it does not answer, the page decides with the
// last list of void and used tickets and with the tickets that this phone has admitted since. It reports these as soon
// as the region answers.
const ANSWER_MAX_MS = 4000;
// A search or count waits 3 s for the other regions.
const ALL_REGIONS_MAX_MS = 10000;
// At a large concert the list has a megabyte, which takes this long over a slow connection.
const LIST_MAX_MS = 50000;
const LIST_REFRESH_MS = 60000;
// An answer stays while its code is in the picture and for this time after it. Then the same code is checked again.
const ANSWER_KEPT_MS = 2000;
const PICTURE_MAX_PIXELS = 800;
// First byte of ticket codes.
const TICKET_VERSION = 0x18;
// The same in release afaddab, and the length of the digests of its codes.
const LEGACY_VERSION = 0x15, LEGACY_DIGEST_BYTES = 16;

const find = id => document.getElementById(id);
const load = (name, absent) => JSON.parse(localStorage.getItem(name)) ?? absent;
const store = (name, value) => localStorage.setItem(name, JSON.stringify(value));
const fromBase64 = text => Uint8Array.from(atob(text.replace(/-/g, '+').replace(/_/g, '/')), byte => byte.charCodeAt());
const toText = bytes => new TextDecoder().decode(bytes);
const toUuid = bytes => Array.from(bytes, byte => byte.toString(16).padStart(2, '0')).join('')
  .replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
// Returns the id of the template for a region's refusal.
const toRefusal = ({ transferred, reason }) => transferred ? 'transferred' : reason;

const scanner = find('scanner'), video = document.querySelector('video');
const canvas = document.createElement('canvas').getContext('2d', { willReadFrequently: true });
let settings = load('door-settings', null);
// Tickets that this phone has admitted: the time, and the code and the scan's id until the region knows of it.
const admitted = load('door-admitted', {});
let keys, cache, readerProgram, reader, list, scanning = 0, searching = 0, isReporting = false;

// Returns the public keys of all regions as a list of { region, key }.
function importKeys(byRegion) {
  return Promise.all(Object.entries(byRegion).flatMap(([region, texts]) => texts.map(async text =>
    ({ region, key: await crypto.subtle.importKey('raw', fromBase64(text), 'Ed25519', false, ['verify']) }))));
}

async function isSigned(message, signature, signers) {
  const checks = await Promise.all(signers.map(({ key }) => crypto.subtle.verify('Ed25519', key, signature, message)));
  return checks.includes(true);
}

/**
 * @param {string} code of release afaddab (api/region/src/legacy/tickets.rs)
 * @returns {Promise<boolean>} whether it was issued for the concert of the list
 */
async function isListed(code) {
  // Drops only the characters that `atob` ignores, so that the digest covers all that was decoded.
  const hash = await crypto.subtle.digest('SHA-256', new TextEncoder().encode(code.replace(/[\s=]/g, '')));
  const digest = btoa(String.fromCharCode(...new Uint8Array(hash, 0, LEGACY_DIGEST_BYTES)));
  return !!list.legacy_digests?.includes(digest.replace(/\+/g, '-').replace(/\//g, '_').replace(/=/g, ''));
}

// Reads a ticket code (api/region/src/ticket_code.rs). Returns nothing unless the region that it names signed it.
// A code of release afaddab names no region. If the list lacks it, it is unproven: only a region can accept it.
async function readTicket(code) {
  let bytes;
  try { bytes = fromBase64(code) } catch { return }
  const message = bytes.subarray(0, -64);
  const tierAt = 34 + message[33], regionAt = tierAt + 1 + message[tierAt];
  const region = toText(message.subarray(regionAt + 1));
  const signers = keys.filter(signer => signer.region === region);
  const isLegacy = message[0] === LEGACY_VERSION && regionAt === message.length;
  if (!isLegacy && (message[0] !== TICKET_VERSION || !await isSigned(message, bytes.subarray(-64), signers))) return;
  return {
    id: toUuid(message.subarray(1, 17)),
    holder: toUuid(message.subarray(17, 33)),
    concert: toText(message.subarray(34, tierAt)),
    tier: toText(message.subarray(tierAt + 1, regionAt)),
    isUnproven: isLegacy && !await isListed(code),
  };
}

function ask(path, options, timeoutMs = ANSWER_MAX_MS) {
  const headers = { authorization: `Bearer ${settings.token}` };
  return fetch(path, { ...options, headers, signal: AbortSignal.timeout(timeoutMs) });
}

/**
 * Returns the region's answer, or nothing if there is none.
 * @param {string} route below /v1/tickets/
 * @param {object} body
 */
async function askRegion(route, body, timeoutMs = ANSWER_MAX_MS) {
  try {
    const answer = await ask(`/v1/tickets/${route}`, { method: 'POST', body: JSON.stringify(body) }, timeoutMs);
    if (answer.ok) return await answer.json();
  } catch { /* No connection. */ }
}

/**
 * Reports an admission that this phone decided alone, if there is one.
 * @param {string} ticket its id
 * @returns {Promise<boolean>} whether nothing is left to report
 */
async function report(ticket) {
  const admission = admitted[ticket];
  if (!admission?.code) return true;
  admission.scan ??= crypto.randomUUID();
  const route = `check?scan=${admission.scan}&admitted=true&at=${admission.at}`;
  const answer = await askRegion(route, { code: admission.code });
  // A node without `legacy.tickets_file` has not recorded the admission.
  if (!answer || answer.reason === 'forged' && fromBase64(admission.code ?? '')[0] === LEGACY_VERSION) return false;
  // Nor has any node if the phone is now signed in for another concert.
  if (answer.reason === 'other_concert') return false;
  delete admission.code;
  store('door-admitted', admitted);
  return true;
}

/**
 * Takes a check-in back. Only the region can, because the guest may come back through another door.
 * @param {string} ticket its id
 * @param {string} code
 * @param {'exit' | 'mistake'} cause
 * @returns {Promise<{ answer: string }>}
 */
async function undo(ticket, code, cause) {
  const online = await report(ticket) && await askRegion('undo-check', { code, cause });
  showConnection(!!online);
  if (!online) return { answer: 'not-undone' };
  if (online.reason) return { answer: toRefusal(online) };
  if (online.undone) changeCount(-1);
  delete admitted[ticket];
  store('door-admitted', admitted);
  list.used = list.used.filter(used => used !== ticket);
  if (cause === 'mistake') chooseTask('admit');
  return { answer: online.undone ? cause : 'not-used' };
}

/** @param {string} task what a scan does: `admit`, `exit` or `mistake` */
function chooseTask(task) {
  find('task').value = settings.task = task;
  store('door-settings', settings);
}

function remember(ticket, admission) {
  // The admission of a pass on an earlier day may still have to be reported.
  if (admitted[ticket]?.code) admitted[`${ticket} ${admitted[ticket].at}`] = admitted[ticket];
  admitted[ticket] = admission;
  store('door-admitted', admitted);
}

/**
 * Applies the rule of api/region/src/wire/admission_days.rs with the phone's clock.
 * @param {string} tier
 * @returns {{ isOpen: boolean, isToday: (at?: string) => boolean }}
 */
function findDay(tier) {
  const windows = Object.hasOwn(list.windows ?? {}, tier) ? list.windows[tier] : [], now = Date.now();
  /** @type {{ from: string, tiers: (number | string)[] }[]} */
  const days = list.days?.[tier]?.[0] ? list.days[tier] : windows.map(({ from }) => ({ from, tiers: [from] }));
  /** @param {number} at */
  const daysOf = at => (days.filter(({ from }) => Date.parse(from) <= at).pop() ?? days[0])?.tiers ?? [];
  return {
    isOpen: !windows.length || windows.some(it => Date.parse(it.from) <= now && now < Date.parse(it.until)),
    isToday: at => !!at && daysOf(now).every(day => daysOf(Date.parse(at)).includes(day)),
  };
}

// Returns the id of the template that answers, and the time of the first use.
async function check(code) {
  const ticket = await readTicket(code);
  if (!ticket) return { answer: 'forged' };
  if (ticket.concert !== settings.concert) {
    // Without `concert`, the region would mark it as used.
    const refusal = ticket.isUnproven && await askRegion('check', { code, concert: settings.concert });
    return { answer: refusal?.reason === 'forged' ? 'forged' : 'other-concert' };
  }
  if (settings.task !== 'admit') return undo(ticket.id, code, settings.task);
  // Also for a ticket that this phone has admitted: another door may have let the guest out.
  const scan = crypto.randomUUID();
  const online = await report(ticket.id) && await askRegion(`check?scan=${scan}`, { code });
  showConnection(!!online);
  // A conductor also needs the trip of a ticket that was checked before.
  const tier = list.about?.tiers[ticket.tier], { isOpen, isToday } = findDay(ticket.tier);
  if (online && !online.valid) return { answer: toRefusal(online), tier };
  if (online && !online.first_use) return { ...describeUsed(online), tier };
  if (!online && ticket.isUnproven) return { answer: 'forged' };
  const holder = list.transferred?.[ticket.id]?.holder ?? ticket.holder;
  if (!online && holder !== ticket.holder) return { answer: 'transferred' };
  if (!online && !isOpen) return { answer: 'other_day', tier };
  if (!online && isToday(admitted[ticket.id]?.at)) return { answer: 'used', tier, at: admitted[ticket.id].at };
  if (!online && list.void.includes(ticket.id)) return { answer: 'void' };
  if (!online && isToday(list.as_of) && list.used.includes(ticket.id)) return { answer: 'used', tier };
  remember(ticket.id, { at: new Date().toISOString(), ...online ? {} : { code, scan } });
  changeCount(1);
  // The code has no price category, seat or name, so only the region knows them.
  return describeValid({ ...online, tier: ticket.tier });
}

/** @param {{ tier: string, category_title?: string, proof?: string, seat?: object, name?: string }} ticket */
function describeValid({ tier, category_title, proof, seat, name }) {
  const titles = [list.about?.tiers[tier] ?? tier, category_title];
  return { answer: 'valid', tier: titles.filter(Boolean).join(', '), proof, seat, name };
}

/** @param {{ first_used_at: string, seat?: object, name?: string }} ticket */
function describeUsed({ first_used_at, seat, name }) {
  return { answer: 'used', at: first_used_at, seat, name };
}

async function loadCount() {
  try {
    const answer = await ask(`/v1/tickets/count?concert=${settings.concert}`, {}, ALL_REGIONS_MAX_MS);
    if (!answer.ok) return;
    const count = await answer.json(), [inside, tickets, incomplete] = find('count').children;
    inside.textContent = count.inside;
    tickets.textContent = count.tickets;
    incomplete.hidden = !count.missing_regions.length;
    find('count').hidden = false;
  } catch { /* No connection: the last count stays. */ }
}

/** @param {number} guests whom this phone has let in since the last count */
function changeCount(guests) {
  const inside = find('count').firstElementChild;
  inside.textContent = Math.max(0, Number(inside.textContent) + guests);
}

/** @typedef {{ ticket: string, region: string, name: string, order: string, title: string, status: string,
 *   transferred: boolean, seat?: { section: string, row: string, seat: string } }} FoundTicket */

/**
 * @param {FoundTicket[]} tickets
 * @param {Record<string, unknown>} notes whether each note applies
 */
function showFound(tickets, notes) {
  for (const note of document.querySelectorAll('[data-note]')) note.hidden = !notes[note.dataset.note];
  find('found').replaceChildren(...tickets.map(found => {
    const row = find('found-ticket').content.cloneNode(true), { seat } = found;
    const [name, title, order] = row.querySelector('p').children;
    name.textContent = found.name;
    title.textContent = [found.title, seat?.section, seat?.row, seat?.seat].filter(Boolean).join(' · ');
    order.textContent = found.order;
    row.querySelector('button').addEventListener('click', () => admitGuest(found));
    const status = found.transferred ? 'transferred' : found.status;
    for (const part of row.querySelectorAll('[data-status]')) if (part.dataset.status !== status) part.remove();
    return row;
  }));
}

async function searchGuests() {
  const run = ++searching, body = JSON.stringify({ concert: settings.concert, search: find('guest').value });
  showFound([], {});
  showProgress(true);
  const answer = await ask('/v1/tickets/search', { method: 'POST', body }, ALL_REGIONS_MAX_MS).catch(console.warn);
  const found = answer?.ok && await answer.json().catch(console.warn);
  if (run !== searching) return;
  showProgress(false);
  // The phone was signed out, or the search was turned off.
  if ([401, 403].includes(answer?.status)) return location.reload();
  if (!found) return showFound([], answer?.status === 400 ? { short: true } : { offline: true });
  showFound(found.tickets, { none: !found.tickets.length, more: found.more, incomplete: found.missing_regions.length });
}

/** @param {FoundTicket} found */
async function admitGuest({ ticket, region }) {
  find('guests').inert = true;
  showProgress(true);
  const body = { concert: settings.concert, ticket, region };
  const online = await report(ticket) && await askRegion('admit', body, ALL_REGIONS_MAX_MS);
  showProgress(false);
  find('guests').inert = false;
  if (!online) return showFound([], { unknown: true });

  if (online.first_use) {
    remember(ticket, { at: new Date().toISOString() });
    changeCount(1);
  }
  const used = describeUsed(online);
  showAnswer(online.first_use ? describeValid(online) : online.valid ? used : { answer: toRefusal(online) });
  const back = find('back').content.firstElementChild.cloneNode(true);
  back.addEventListener('click', () => {
    find('answer').hidden = true;
    find('guests').hidden = false;
    searchGuests();
  });
  find('guests').hidden = true;
  find('answer').append(back);
  back.focus();
}

/** @param {boolean} isOpen whether the search replaces the camera */
function showSearch(isOpen) {
  searching++;
  find('guest').value = '';
  showFound([], {});
  showProgress(false);
  find('guests').hidden = !isOpen;
  find('scanning').hidden = isOpen;
  find(isOpen ? 'guest' : 'open-search').focus();
}

async function useList(text) {
  const [header, content, signature] = text.split('.');
  const message = new TextEncoder().encode(`${header}.${content}`);
  if (!await isSigned(message, fromBase64(signature), keys)) throw new Error('the list is not signed by us');
  list = JSON.parse(toText(fromBase64(content)));
  find('open-search').hidden = !list.about?.door_search;
}

// Loads the list of void and used tickets. Returns the name of the problem, if there is one. With
// an earlier list, scanning begins soon also if the connection is bad.
async function loadList() {
  const path = `/v1/tickets/void?concert=${settings.concert}`, askedAt = new Date().toISOString();
  const stored = await cache.match(path);
  try {
    const answer = await ask(path, {}, stored && scanner.hidden ? ANSWER_MAX_MS : LIST_MAX_MS);
    if ([401, 403].includes(answer.status)) return 'token';
    if (!answer.ok) throw new Error(answer.status);
    const text = await answer.text();
    await useList(text);
    // A phone without free memory still has the list until the page is closed.
    await cache.put(path, new Response(text)).catch(() => {});
  } catch (error) {
    console.warn('The list of tickets was not loaded.', error);
    // Without a stored list, or if it was signed with a former key.
    try { await useList(await stored.text()) } catch { return 'connection' }
    showConnection(false);
    return;
  }
  showConnection(true);
  // An earlier attempt may have failed for lack of a connection.
  installWorker();
  reportAdmitted(askedAt);
  loadCount();
}

// Reports the tickets that were admitted without a connection, while scanning goes on. Forgets
// those that are in the list, which was loaded at this time.
async function reportAdmitted(listedAt) {
  if (isReporting) return;
  isReporting = true;
  // Tickets of regions that did not answer may be missing in the list.
  const isComplete = !list.unreachable.length;
  for (const [ticket, { code }] of Object.entries(admitted)) {
    if (code) await report(ticket);
    else if (admitted[ticket]?.at < listedAt && isComplete) delete admitted[ticket];
  }
  store('door-admitted', admitted);
  isReporting = false;
}

function showConnection(isConnected) {
  showTime(find('no-connection'), list.as_of);
  find('no-connection').hidden = isConnected;
}

// Shows a time, with its day unless that is today.
function showTime(element, at) {
  const time = element.querySelector('time'), date = new Date(at);
  const isToday = date.toDateString() === new Date().toDateString();
  const style = { timeStyle: 'short', dateStyle: isToday ? undefined : 'medium', hourCycle: 'h23' };
  time.dateTime = at;
  time.textContent = date.toLocaleString(document.documentElement.lang, style);
}

function showProgress(isWaiting) {
  for (const progress of document.querySelectorAll('progress')) progress.hidden = !isWaiting;
}

/**
 * @param {{ section: string, row: string, seat: string, admits?: number, companions?: object[] }} place
 * @returns {Node} the lines about a ticket's seat
 */
function describeSeat({ section, row, seat, admits, companions }) {
  const content = find('place').content.cloneNode(true);
  const toName = other => [other.section === section ? '' : other.section, other.row, other.seat].filter(Boolean);
  const beside = companions?.map(other => toName(other).join('\u00a0')).join(', ');
  for (const [name, text] of Object.entries({ section, row, seat, admits, companions: beside })) {
    const line = content.querySelector(`.${name}`);
    if (text) line.lastElementChild.textContent = text; else line.remove();
    // A name such as "Row 7", "Reihe 7" or "7排" has its own label.
    const hasLabel = /^(section|sector|block|row|reihe|rang|fila|table|seat|platz|place)\b|[区排座号]$/i.test(text);
    if (hasLabel) line.querySelector('dt')?.replaceChildren('\u00a0');
  }
  return content;
}

function showAnswer({ answer, at, tier, proof, seat, name }) {
  const template = find(answer), content = template.content.cloneNode(true);
  const when = content.querySelector('.when');
  if (at) showTime(when, at); else when?.remove();
  if (tier) content.querySelector('.tier').textContent = tier; else content.querySelector('.tier')?.remove();
  if (proof) content.querySelector('.proof b').textContent = proof; else content.querySelector('.proof')?.remove();
  // Without the name, the template of a valid ticket asks staff to read it there.
  if (name) content.querySelector('.name').textContent = name;
  else if (answer !== 'valid' || !list.about?.named) content.querySelector('.name')?.remove();
  const place = content.querySelector('.place');
  if (seat) place.append(describeSeat(seat)); else place?.remove();
  if (!settings.isPersonal && !list.about?.personal) content.querySelector('.personal')?.remove();
  find('answer').replaceChildren(content);
  find('answer').dataset.colour = template.dataset.colour;
  find('answer').hidden = false;
  navigator.vibrate?.(['green', 'blue'].includes(template.dataset.colour) ? 100 : [300, 100, 300]);
}

// Returns the text of the QR code in the middle of the camera's picture, or an empty text.
async function readCode() {
  const { videoWidth, videoHeight } = video, side = Math.min(videoWidth, videoHeight);
  const size = Math.min(side, PICTURE_MAX_PIXELS);
  if (!size) return '';
  Object.assign(canvas.canvas, { width: size, height: size });
  canvas.drawImage(video, (videoWidth - side) / 2, (videoHeight - side) / 2, side, side, 0, 0, size, size);
  const { memory, prepare_picture, read_code, code_text } = reader.exports;
  try {
    const address = prepare_picture(size, size);
    new Uint8Array(memory.buffer).set(canvas.getImageData(0, 0, size, size).data, address);
    const length = read_code(size, size);
    return toText(new Uint8Array(memory.buffer, code_text(), length));
  } catch {
    reader = await WebAssembly.instantiate(readerProgram);
    return '';
  }
}

async function scan() {
  const run = ++scanning;
  let shown = '', seenAt = 0, listAt = Date.now();
  find('answer').hidden = true;
  while (run === scanning) {
    const code = find('scanning').hidden ? '' : await readCode();
    if (code && code !== shown) {
      // Until the region answers, the previous answer would seem to be about this ticket.
      find('answer').hidden = true;
      showProgress(true);
      const answer = await check(code);
      showProgress(false);
      if (run !== scanning) return;
      showAnswer(answer);
    }
    if (code) [shown, seenAt] = [code, Date.now()];
    if (shown && Date.now() - seenAt > ANSWER_KEPT_MS) {
      shown = '';
      find('answer').hidden = true;
    }
    if (Date.now() - listAt > LIST_REFRESH_MS) {
      // The next pause begins when the list is here.
      listAt = Infinity;
      loadList().then(problem => {
        listAt = Date.now();
        // A new token has to be entered. Without a connection, the present list stays in use.
        if (problem === 'token') location.reload();
      });
    }
    await new Promise(resolve => setTimeout(resolve, 100));
  }
}

// Prepares what works without a connection later. Returns the name of the problem, if there is one.
async function prepare() {
  try {
    cache ??= await caches.open('door');
    keys ??= await importKeys(JSON.parse(scanner.dataset.keys));
  } catch { return 'browser' }
  try {
    readerProgram ??= await WebAssembly.compileStreaming(fetch(scanner.dataset.reader));
    reader = await WebAssembly.instantiate(readerProgram);
  } catch (error) {
    console.warn('The code reader was not loaded.', error);
    return 'connection';
  }
  const problem = await loadList();
  if (problem) return problem;
  try {
    const size = { width: { ideal: 1280 }, height: { ideal: 720 } };
    video.srcObject = await navigator.mediaDevices.getUserMedia({ video: { facingMode: 'environment', ...size } });
    await video.play();
  } catch { return 'camera' }
}

async function start() {
  const button = document.querySelector('#settings button');
  button.disabled = true;
  showProgress(true);
  let problem = await prepare();
  // One failed request does not prove that there is no connection: a change of the network ends all open ones.
  if (problem === 'connection') problem = await prepare();
  showProgress(false);
  button.disabled = false;
  for (const text of document.querySelectorAll('[data-problem]')) text.hidden = text.dataset.problem !== problem;
  if (problem) return;
  const option = [...find('concert').options].find(({ value, text }) => value === settings.concert && text !== value);
  if (option) Object.assign(settings, { label: option.text, isPersonal: 'personal' in option.dataset });
  find('chosen').textContent = (settings.label ?? list.about?.title ?? settings.concert).replace(' · ', '\n');
  chooseTask(settings.task ?? 'admit');
  find('settings').hidden = true;
  scanner.hidden = false;
  scan();
}

find('settings').addEventListener('submit', event => {
  event.preventDefault();
  settings = { token: find('token').value.trim(), concert: find('concert').value };
  start();
});

find('task').addEventListener('change', () => chooseTask(find('task').value));

find('open-search').addEventListener('click', () => showSearch(true));
find('close-search').addEventListener('click', () => showSearch(false));
find('guest-search').addEventListener('submit', event => {
  event.preventDefault();
  searchGuests();
});

find('end').addEventListener('click', () => {
  scanning++;
  video.srcObject.getTracks().forEach(track => track.stop());
  localStorage.removeItem('door-settings');
  scanner.hidden = find('count').hidden = true;
  find('settings').hidden = false;
});

// The worker keeps the page for a reload without a connection. Once it is installed, this does nothing.
// Browsers have neither worker nor camera for pages without HTTPS.
function installWorker() {
  navigator.serviceWorker?.register('/door-worker.js', { scope: '/door' }).catch(console.warn);
}

// Reads the link of the console's QR code, and removes its token from the address. The form gets both values, for
// another attempt. Without a token, the link only offers a concert that is in no list.
function readLink() {
  const { concert, token } = Object.fromEntries(new URLSearchParams(location.hash.slice(1)));
  if (!/^[a-z0-9-]+$/.test(concert ?? '')) return;
  history.replaceState(null, '', location.pathname + location.search);
  find('token').value = token ?? '';
  settings = token ? { token, concert } : null;
  // A reload, as after allowing the camera, must not lose the token.
  store('door-settings', settings);
  find('concert').value = concert;
  if (!find('concert').value) find('concert').add(new Option(concert, concert, true, true));
}

addEventListener('hashchange', () => location.reload());
installWorker();
readLink();
if (settings) start();
