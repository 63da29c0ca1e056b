// Keeps a page of the console up to date. Every page works without this script.
// It fetches the page's own address every `data-poll` milliseconds and changes only the `data-live`
// parts, so that forms keep their text. Another `data-state` has other forms: the page is reloaded.
const main = document.querySelector('main');

// A reload would cancel the way to the next page, which may wait some seconds for a region.
const LEAVING_MS = 30000;
let leftAt = -Infinity;
addEventListener('beforeunload', () => { leftAt = performance.now(); });
function reload() {
  setTimeout(() => location.reload(), Math.max(0, leftAt + LEAVING_MS - performance.now()));
}

// Replaces only nodes that differ, so that focus and a screen reader's position survive.
function patch(current, next) {
  if (current instanceof HTMLDetailsElement) next.open = current.open;
  if (current.isEqualNode(next)) return;
  const children = [...next.childNodes];
  const sameTag = current.cloneNode().isEqualNode(next.cloneNode());
  if (sameTag && current.childNodes.length === children.length) {
    children.forEach((child, i) => patch(current.childNodes[i], child));
  } else {
    current.replaceWith(next);
  }
}

async function refresh() {
  let isShown = false;
  try {
    const answer = await fetch(location.href, { redirect: 'manual', signal: AbortSignal.timeout(5000) });
    // Another arbiter leads, or the session has ended. A reload would lose typed text.
    const isTyped = [...document.querySelectorAll('input, textarea')].some((it) => it.value !== it.defaultValue && !it.matches('[type=checkbox], [type=radio]'));
    if (answer.type === 'opaqueredirect' && !isTyped) return reload();
    if (answer.ok) {
      const page = new DOMParser().parseFromString(await answer.text(), 'text/html');
      if (page.querySelector('main').dataset.state !== main.dataset.state) return reload();
      document.title = page.title;
      for (const part of document.querySelectorAll('[data-live]')) patch(part, page.getElementById(part.id));
      isShown = true;
    }
  } catch { /* No connection: the page says that its figures are old. */ }
  document.getElementById('offline').hidden = isShown;
  main.classList.toggle('old', !isShown);
  setTimeout(refresh, main.dataset.poll);
}

setTimeout(refresh, main.dataset.poll);
