// Keeps the page of the door staff and its files, so that it opens without a connection.
const PATIENCE_MS = 4000;

async function load(request, cache) {
  const answer = await fetch(request);
  // Without free memory, the page works as long as there is a connection.
  if (answer.ok) await cache.put(request, answer.clone()).catch(() => {});
  return answer;
}

// The newest version, or the kept one if there is no answer, a slow one, or an error of the proxy.
async function answerFor(request) {
  const cache = await caches.open('door');
  const kept = await cache.match(request, { ignoreVary: true });
  const fresh = load(request, cache);
  if (!kept) return fresh;
  const late = new Promise(resolve => setTimeout(resolve, PATIENCE_MS, kept));
  return Promise.race([fresh.then(answer => answer.status < 500 ? answer : kept, () => kept), late]);
}

addEventListener('install', () => skipWaiting());
addEventListener('activate', event => event.waitUntil(clients.claim()));
addEventListener('fetch', event => {
  if (new URL(event.request.url).pathname.startsWith('/v1/')) return;
  event.respondWith(answerFor(event.request));
});
