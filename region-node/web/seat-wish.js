// Loads the map of seats on pages that have one. Asks for the seats that were tapped on the
// concert's page, as soon as the buyer has a hold to exchange.

function forgetSeats() {
  const wishes = Object.keys(sessionStorage).filter((key) => key.startsWith('seats '));
  wishes.forEach((key) => sessionStorage.removeItem(key));
}

function startSeats() {
  const script = document.querySelector('seat-picker')?.getAttribute('data-script');
  if (script) import(script);
  // The seats of a rejected join must not be asked for by a later hold.
  if (document.querySelector('main[data-state=ended]') && location.pathname.startsWith('/r/')) {
    forgetSeats();
  }
  document.getElementById('keep-choice')?.addEventListener('click', forgetSeats);

  const form = /** @type {HTMLFormElement?} */ (document.getElementById('seat-wish'));
  const key = `seats ${form?.dataset.concert}`, wish = form && sessionStorage.getItem(key);
  if (!wish) return;
  sessionStorage.removeItem(key);
  form.querySelectorAll('input').forEach((field, index) => (field.value = wish.split(' ')[index]));
  form.hidden = false;
  document.querySelector('.checkout')?.setAttribute('hidden', '');
  form.submit();
}

document.addEventListener('live:shown', startSeats);
startSeats();
