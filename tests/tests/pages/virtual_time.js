// Stops the clock of a page and fixes its random numbers. `passTime` then runs the timers in order,
// each after all answers to the one before, so that minutes take a moment and always end alike.
(() => {
  const startMs = Date.now(), realFetch = window.fetch;
  const timers = new Map(), fetches = new Set(), paths = [];
  let passedMs = 0, lastId = 0;

  Math.random = () => 0.5;
  Date.now = () => startMs + passedMs;
  performance.now = () => passedMs;
  window.clearTimeout = (id) => timers.delete(id);
  window.setTimeout = (run, delayMs = 0) => {
    timers.set(++lastId, { run, atMs: passedMs + Math.round(delayMs) });
    return lastId;
  };

  /** The answer gets the page's time. */
  async function fetchNow(address, options) {
    const answer = await realFetch(address, options);
    const now = new Date(Date.now()).toISOString();
    const text = (await answer.text()).replace(/(?<=(data-now=|data-as-of=|as_of":)")[^"]+/g, now);
    paths.push(new URL(answer.url).pathname);
    return Object.assign(answer, { text: async () => text, json: async () => JSON.parse(text) });
  }
  window.fetch = (address, options) => {
    const answer = fetchNow(address, options).finally(() => fetches.delete(answer));
    fetches.add(answer);
    return answer;
  };

  async function settle() {
    do {
      await Promise.all(fetches);
      await window.scheduler.postTask(() => {});
    } while (fetches.size > 0);
  }

  /** Advances the clock, and returns whether a timer was due. */
  function runNextTimer(endMs) {
    const due = [...timers].filter(([, { atMs }]) => atMs <= endMs);
    const [id, timer] = due.sort(([, a], [, b]) => a.atMs - b.atMs)[0] ?? [];
    timers.delete(id);
    passedMs = timer?.atMs ?? endMs;
    timer?.run();
    return !!timer;
  }

  /** Returns the paths that scripts have fetched since the last call. */
  window.passTime = async (ms) => {
    const endMs = passedMs + ms;
    do await settle(); while (runNextTimer(endMs));
    return paths.splice(0);
  };
})();
