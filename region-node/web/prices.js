// Stores a price as soon as the buyer of a hold chooses it, and shows the new total. Leads
// from the button to a missing address or name, because a phone shows only the button.
import { fetchPage } from './join.js';

/** One request at a time, so that the last choice is the one that is stored. */
let priceUpdate = Promise.resolve();

function totalButton() {
  return /** @type {HTMLButtonElement?} */ (document.getElementById('update-total'));
}

async function updateTotal() {
  const button = totalButton();
  if (!button?.form) return;
  const body = new URLSearchParams();
  new FormData(button.form).getAll('price').forEach((name) => body.append('price', String(name)));
  const request = { method: 'POST', headers: { accept: 'text/html' }, body };
  const { page } = await fetchPage(button.formAction, request);
  if (!page.getElementById('payment')) throw new Error('not the page of a hold');
  // The new total on the button needs no notice.
  page.getElementById('price-news')?.remove();
  for (const part of document.querySelectorAll('[data-total]')) {
    part.replaceChildren(...page.getElementById(part.id)?.childNodes ?? []);
  }
}

const hideTotalButton = () => totalButton()?.setAttribute('hidden', '');

/** After a failure, the buyer gets the button of a page without scripts. */
function offerTotalButton() {
  totalButton()?.removeAttribute('hidden');
}

document.addEventListener('change', ({ target }) => {
  if (target instanceof HTMLSelectElement && target.name === 'price') {
    priceUpdate = priceUpdate.then(updateTotal).catch(offerTotalButton);
  }
});
document.addEventListener('submit', (event) => {
  const inputs = document.getElementById('payment')?.querySelectorAll('input') ?? [];
  const field = [...inputs].find((input) => input.validity.valueMissing);
  if (!field || !event.submitter?.closest('#pay')) return;
  event.preventDefault();
  field.scrollIntoView({ block: 'center' });
  field.reportValidity();
});
document.addEventListener('live:shown', hideTotalButton);
hideTotalButton();
