// Keeps the page of the door staff and its files, so that it opens without a connection.
// Only this worker stores them. It stores a page after the files that the page names, so the kept
// page is complete even if the connection ends during an upgrade.
const PAGE = '/door';
const FILES_OF_PAGE = /(?:href|src|data-reader)="(\/assets\/[^"]+)"/g;
const PATIENCE_MS = 4000;

const isPage = address => new URL(address).pathname === PAGE;
const findKept = address => caches.match(address, { cacheName: 'door', ignoreVary: true });
const keep = async (address, answer) => (await caches.open('door')).put(address, answer);

async function keepFile(address) {
  if (await findKept(address)) return;
  const answer = await fetch(address);
  // During an upgrade, a node of the other version sends its own file with `no-store`.
  if (!answer.ok || answer.headers.get('cache-control')?.includes('no-store')) {
    throw new Error(`${address} is not available`);
  }
  await keep(address, answer);
}

// Replaces the kept page, whatever its language.
async function keepPage(answer) {
  if (!answer.ok) throw new Error(`${PAGE} has the status ${answer.status}`);
  const html = await answer.clone().text();
  await Promise.all(Array.from(html.matchAll(FILES_OF_PAGE), ([, address]) => keepFile(address)));
  await keep(PAGE, answer);
}

// Loads the newest page with all its files. Fails if one of them is missing.
async function loadPage(request) {
  const answer = await fetch(request);
  if (answer.type === 'opaqueredirect') return answer;
  // Without free memory, the page works as long as there is a connection.
  await keepPage(answer.clone()).catch(error => {
    if (error.name !== 'QuotaExceededError') throw error;
  });
  return answer;
}

// The newest page, or the kept one if loading fails or is slow.
async function answerForPage(event) {
  const fresh = loadPage(event.request);
  event.waitUntil(fresh.catch(console.warn));
  const kept = await findKept(PAGE);
  if (!kept) return fresh.catch(() => fetch(event.request));
  const late = new Promise(resolve => setTimeout(resolve, PATIENCE_MS, kept));
  return Promise.race([fresh.catch(() => kept), late]);
}

// The first visit began before this worker existed. After a failure, the page tries again.
async function install() {
  const tabs = await clients.matchAll({ includeUncontrolled: true });
  await keepPage(await fetch(tabs.map(tab => tab.url).find(isPage) ?? PAGE));
  await skipWaiting();
}

addEventListener('install', event => event.waitUntil(install()));
addEventListener('activate', event => event.waitUntil(clients.claim()));
addEventListener('fetch', event => {
  const { url } = event.request;
  if (isPage(url)) {
    event.respondWith(answerForPage(event));
  } else if (new URL(url).pathname.startsWith('/assets/')) {
    // The address of a file contains its hash, so a kept file is never out of date.
    event.respondWith(findKept(url).then(kept => kept ?? fetch(event.request)));
  }
});
