// Keeps the sum on a form's button up to date. The server computes it: the script fetches the page
// for the chosen tickets, and copies its `data-sum` parts. A form that is sent with an outdated sum
// comes back with the right one, so it also works without this script.

/** The fields that decide a sum. Names and addresses must not be part of an address. */
const COUNTED = /^(count\.|ticket-|(amount|paid_by|from|to)$)/;
let latest = 0;

addEventListener('input', async ({ target }) => {
  if (!(target instanceof HTMLInputElement) || !target.form || !COUNTED.test(target.name)) return;
  const query = new URLSearchParams({ sum: '' });
  new FormData(target.form).forEach((value, name) => {
    if (COUNTED.test(name)) query.set(name, String(value));
  });

  const own = ++latest;
  const text = await fetch(`?${query}`).then((answer) => answer.text()).catch(() => '');
  if (own !== latest) return;
  const page = new DOMParser().parseFromString(text, 'text/html');
  for (const part of document.querySelectorAll('[data-sum]')) {
    const next = page.getElementById(part.id);
    if (next instanceof HTMLInputElement) part.setAttribute('value', next.value);
    else if (next) part.textContent = next.textContent;
  }
});
