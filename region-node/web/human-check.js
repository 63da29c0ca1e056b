// Shows the widget of a check for humans. Turnstile and hCaptcha have the same functions for it.

/** Both widgets are this wide, unless they are compact. */
const WIDGET_PX = 303;
/** Longest wait for the provider's script. */
const SCRIPT_PATIENCE_MS = 15000;

/**
 * @typedef {object} WidgetApi
 * @property {(place: HTMLElement, options: object) => string} render
 * @property {(widget: string) => void} remove
 */

/** @type {Promise<WidgetApi> | undefined} */
let loading;

/** @param {string} address @param {string} name of the script's object @returns {Promise<WidgetApi>} */
const loadScript = (address, name) => new Promise((resolve, reject) => {
  Object.assign(window, { humanCheckLoaded: () => resolve(Reflect.get(window, name)) });
  const script = document.createElement('script');
  script.src = `${address}?render=explicit&onload=humanCheckLoaded`;
  script.addEventListener('error', reject);
  setTimeout(reject, SCRIPT_PATIENCE_MS);
  document.head.append(script);
});

/**
 * Shows the widget until the visitor has passed it.
 * @param {HTMLElement} place @param {string} concert
 * @param {() => void} onError after which the widget may still be passed
 * @returns {Promise<string>} the token; rejected if there can be none
 */
export async function passCheck(place, concert, onError) {
  const { human_check_widget: widget } = await (await fetch(`/v1/concerts/${concert}`)).json();
  const name = widget.provider === 'hcaptcha' ? 'hcaptcha' : 'turnstile';
  loading = loading ?? loadScript(widget.script_url, name);
  const api = await loading;
  const language = document.documentElement.lang.replace('zh-Hans', 'zh-CN');
  return new Promise((resolve) => {
    const id = api.render(place, {
      sitekey: widget.site_key,
      size: place.clientWidth < WIDGET_PX ? 'compact' : 'normal',
      ...(widget.provider === 'hcaptcha' ? { hl: language } : { language: language.toLowerCase() }),
      callback: (/** @type {string} */ token) => {
        // It would renew its token for ever, and add it to the form around it.
        setTimeout(() => api.remove(id));
        resolve(token);
      },
      'error-callback': () => { onError(); return true; },
    });
  });
}

// The page of a concert has no such form, and only imports `passCheck`.
const form = /** @type {HTMLFormElement?} */ (document.getElementById('check-form'));
const place = document.getElementById('check-widget');
if (form && place) {
  /** @param {boolean} isShown */
  const showFault = (isShown) => document.getElementById('check-blocked')?.toggleAttribute('hidden', !isShown);
  // The button would begin the check again while the visitor is at it.
  form.hidden = 'send' in form.dataset;
  const fail = () => { showFault(true); form.hidden = false; };
  setTimeout(() => (form.hidden = false), SCRIPT_PATIENCE_MS);
  passCheck(place, form.dataset.concert ?? '', fail).then((token) => {
    showFault(false);
    document.getElementById('check-problem')?.remove();
    document.getElementById('check-passed')?.removeAttribute('hidden');
    /** @type {HTMLInputElement} */ (form.elements.namedItem('human_check')).value = token;
    if ('send' in form.dataset) form.submit();
  }, fail);
}
