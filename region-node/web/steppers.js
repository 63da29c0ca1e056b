// The buttons of the steppers, and the total in the bar. Without this, they are number fields.

/** @param {ParentNode} part */
const steppersIn = (part) =>
  [.../** @type {NodeListOf<HTMLInputElement>} */ (part.querySelectorAll('.stepper input'))];
/** @param {HTMLInputElement} field */
const tierOf = (field) => /** @type {HTMLElement} */ (field.closest('.tier'));
/** @param {HTMLInputElement} field */
const countOf = (field) => Math.max(Math.floor(Number(field.value)), 0);
/** @param {HTMLInputElement[]} fields */
const quantityOf = (fields) => fields.reduce((sum, field) => sum + countOf(field), 0);

/** The first stepper, if the page has any and no ticket is chosen. */
export function missingChoice() {
  const fields = steppersIn(document);
  return quantityOf(fields) ? undefined : fields[0];
}

/**
 * Writes an amount like the two examples that the server has formatted.
 * @param {number} amount in minor units @param {DOMStringMap} examples
 */
function formatAmount(amount, { smallest = '', largest = '' }) {
  const digits = [...String(amount).padStart(smallest.replace(/\D/g, '').length, '0')];
  return largest.replace(/9.*9/, (pattern) => [...pattern].reduceRight((text, sign) =>
    digits.length ? (sign === '9' ? digits.pop() : sign) + text : text, ''));
}

function updateSteppers() {
  const total = document.getElementById('total'), fields = steppersIn(document);
  for (const field of fields) {
    const isFull = quantityOf(steppersIn(tierOf(field))) >= Number(field.max);
    field.closest('.price')?.classList.toggle('chosen', countOf(field) > 0);
    // Not `disabled`, which would take the focus away.
    field.parentNode?.querySelectorAll('button').forEach((button, isMore) => {
      button.hidden = false;
      button.setAttribute('aria-disabled', String(isMore ? isFull : countOf(field) <= +field.min));
    });
  }

  if (!total) return;
  const chosen = fields.filter(countOf);
  const amount = chosen.reduce((sum, it) => sum + countOf(it) * Number(it.dataset.amount), 0);
  const quantity = total.dataset.quantities?.split('|')[quantityOf(chosen) - 1];
  const price = amount ? formatAmount(amount, tierOf(chosen[0]).dataset) : total.dataset.free;
  total.querySelectorAll('span').forEach((line, isPrice) => {
    line.dataset.empty = line.dataset.empty ?? line.textContent ?? '';
    const text = (quantity && (isPrice ? price : quantity)) ?? line.dataset.empty;
    if (line.textContent !== text) line.textContent = text;
  });
}

/**
 * An order has one tier, so a choice clears the other tiers.
 * @param {HTMLInputElement} field
 */
function applyCount(field) {
  const others = steppersIn(document).filter((it) => countOf(it) && tierOf(it) !== tierOf(field));
  const isCleared = countOf(field) > 0 && others.length > 0;
  if (isCleared) others.forEach((other) => (other.value = '0'));
  document.getElementById('tier-changed')?.toggleAttribute('hidden', !isCleared);
  document.getElementById('none-chosen')?.setAttribute('hidden', '');
  updateSteppers();
}

document.addEventListener('click', ({ target }) => {
  if (!(target instanceof HTMLButtonElement) || target.matches('[aria-disabled=true]')) return;
  const field = target.closest('.stepper')?.querySelector('input');
  if (!field) return;
  field.value = String(countOf(field) + Number(target.value));
  field.dispatchEvent(new Event('input', { bubbles: true }));
});
document.addEventListener('input', ({ target }) => {
  if (target instanceof HTMLInputElement && target.closest('.stepper')) applyCount(target);
});
document.addEventListener('live:shown', updateSteppers);
// After Back, the browser restores the numbers without an event.
addEventListener('pageshow', () => setTimeout(updateSteppers));
updateSteppers();
