// Loads the prices of a train's trip when the buyer chooses a stop. Without this, a button does.
import { fetchPage, showPage } from './join.js';

const stopFields = () =>
  [.../** @type {NodeListOf<HTMLSelectElement>} */ (document.querySelectorAll('#trip select'))];

/** The chosen stops as the end of a query. Empty on other pages. */
export const chosenTrip = () => stopFields().map((it) => `&${it.name}=${it.value}`).join('');

/**
 * The stops whose prices a page has, in the same form.
 * @param {ParentNode} part
 */
export const shownTrip = (part) => part.querySelector('#trip')?.getAttribute('data-trip') ?? '';

async function loadTrip() {
  document.getElementById('show-trip')?.setAttribute('hidden', '');
  const form = stopFields()[0]?.form;
  if (!form || chosenTrip() === shownTrip(document)) return;
  const values = new FormData(form);
  const code = values.has('code_seen')
    ? `&code=${encodeURIComponent(`${values.get('code')}`)}` : '';
  const preview = location.search.match(/preview=\w+/)?.[0];
  const query = `?lang=${document.documentElement.lang}${chosenTrip()}${code}`
    + (preview ? `&${preview}` : '');
  try {
    const { page } = await fetchPage(form.action.replace(/\/join[^/]*$/, query));
    if (form.isConnected && shownTrip(page) === chosenTrip()) showPage(page);
  } catch {
    // The node answers a join from this page with the new prices.
    document.getElementById('offline')?.removeAttribute('hidden');
  }
}

document.addEventListener('change', ({ target }) => {
  const [from, to] = stopFields();
  if (target !== from && target !== to) return;
  // The list To begins one stop later, so the same index is the shortest trip.
  if (from.selectedIndex > to.selectedIndex) {
    from.selectedIndex = to.selectedIndex = (target === from ? from : to).selectedIndex;
  }
  loadTrip();
});
document.addEventListener('live:shown', loadTrip);
addEventListener('pageshow', () => setTimeout(loadTrip));
loadTrip();
