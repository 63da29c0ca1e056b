// A join changes the address without loading a page. Back and Forward between the two addresses
// then load nothing either, even after a reload, so this script does it.

let shownPath = location.pathname;

function loadAddress() {
  document.querySelector('main')?.replaceChildren();
  location.reload();
}

/** @param {string} address of the personal page that this document shows from now on */
export function pushAddress(address) {
  history.pushState(null, '', address);
  shownPath = location.pathname;
  // The browser has loaded this document as a public page, and may keep it for Back.
  addEventListener('pageshow', (event) => event.persisted && loadAddress());
}

addEventListener('popstate', () => location.pathname !== shownPath && loadAddress());
