// Runs region-node/web/queue.js with a simulated clock, page and network.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { argv } from 'node:process';
import test from 'node:test';
import { runInNewContext } from 'node:vm';

const SOURCE = readFileSync(`${dirname(argv[1])}/../../../region-node/web/queue.js`, 'utf8');
const time = (ms) => new Date(ms).toISOString();

/** A buyer of tier A behind 50,000 others. Every pause has the most jitter. */
function waitingBuyer(headers = { age: '1' }) {
  const tier = { availability: 'none_here', last_served_arrival_ms: 1000, holds: 1 };
  const buyer = {
    nowMs: 10000, ageMs: 0, ok: true, loads: 0, timers: new Set(), offers: [],
    page: {
      epoch: '7', arrival: '2000', shard: '0', sequence: '500', tiers: 'A', ahead: '50000', need: '2',
      availability: 'none_here', people: '50,000', asOf: time(9000), url: '/v1/queues/east/demo',
    },
    progress: {
      epoch: 7, ahead: [[1000, 0], [3000, 100000]], decided_per_s: 0, poll_after_ms: 8000,
      tiers: [{ tier: 'A', ...tier }, { tier: 'B', ...tier }], undecided: [{ from: 1 }],
    },
    document: {
      title: 'About 50,000 people',
      getElementById: (id) => id === 'queue' ? { dataset: buyer.page } : null,
      querySelectorAll: () => buyer.offers.map((name) => ({ getAttribute: () => name })),
      querySelector: () => ({ dataset: { poll: '60000' } }),
    },
    /** Runs the next timer, and returns its delay. */
    async tick() {
      const [timer] = this.timers;
      this.timers.delete(timer);
      this.nowMs += timer?.ms ?? 0;
      await timer?.run();
      return timer?.ms;
    },
  };
  const script = `Math.random = () => 1; ${SOURCE.replace('export ', '')}; QueueWatch`;
  const QueueWatch = runInNewContext(script, {
    AbortController,
    document: buyer.document,
    setTimeout: (run, ms) => [...buyer.timers.add({ run, ms })].pop(),
    clearTimeout: (timer) => buyer.timers.delete(timer),
    // Without this option, the browser may answer with a copy that is hours old.
    fetch: async (_, { cache }) => ({
      ok: buyer.ok && cache === 'no-cache',
      headers: new Map(Object.entries(headers)),
      json: async () => ({ ...buyer.progress, as_of: time(buyer.nowMs - buyer.ageMs) }),
    }),
  });
  const loadPage = () => {
    buyer.loads += 1;
    buyer.page.asOf = time(buyer.nowMs);
    buyer.watch.schedule();
  };
  buyer.watch = new QueueWatch(loadPage, () => buyer.nowMs);
  buyer.watch.schedule();
  return buyer;
}

test('a poll is left out only while nothing concerns the buyer', async () => {
  for (const [event, isLeftOut, change] of [
    ['nothing', true, () => {}],
    ['a hold in front', true, (it) => it.progress.tiers[0].holds = 2],
    ['another tier passes', true, (it) => it.progress.tiers[1].last_served_arrival_ms = 3000],
    ['later buyers are rejected', true, (it) => it.progress.undecided[0].to = 500],
    ['rejected', false, (it) => it.progress.undecided[0].to = 499],
    ['decided', false, (it) => it.progress.undecided[0].from = 501],
    ['own hold', false, (it) => it.progress.tiers[0].last_served_arrival_ms = 2000],
    ['epoch', false, (it) => it.progress.epoch = 8],
    ['sold out', false, (it) => it.progress.tiers[0].availability = 'sold_out'],
    ['the offered tier has no tickets', false, (it) => it.offers = ['B']],
    ['empty queue', false, (it) => it.progress.ahead = []],
    ['the shown wait is wrong', false, (it) => it.page.wait = '600000'],
    ['the shown holds go on', true, (it) => it.page.until = time(60000)],
    ['the shown holds have ended', false, (it) => it.page.until = time(10000)],
    ['lost region', false, (it) => it.ok = false],
    ['stale cache', false, (it) => it.ageMs = 10001],
    ['five minutes', false, (it) => it.nowMs += 300000],
  ]) {
    const buyer = waitingBuyer();
    change(buyer);
    assert.equal(await buyer.watch.replacesPoll(), isLeftOut, event);
  }
});

test('behind a cache the next read finds a hold, also after smaller orders passed', async () => {
  const buyer = waitingBuyer(), loads = [];
  for (const change of [{}, {}, { last_served_arrival_ms: 2500 }, {}, {}, {}, { holds: 2 }]) {
    Object.assign(buyer.progress.tiers[0], change);
    assert.equal(await buyer.tick(), 5200);
    loads.push(buyer.loads);
  }
  // The first page after a change may be older than the document.
  assert.deepEqual(loads, [0, 0, 1, 2, 2, 2, 3]);
});

test('of a passed crowd, only those who are next load their page before its poll', async () => {
  const cases = [[[2, 1999], 0], [[1, 1999], 0], [[2, 2000], 1], [[3, 1999], 1]];
  for (const [front, loads] of cases) {
    const buyer = waitingBuyer();
    Object.assign(buyer.progress.tiers[0], { last_served_arrival_ms: 2500, fronts: [front] });
    await buyer.tick();
    assert.deepEqual([buyer.loads, await buyer.watch.replacesPoll()], [loads, false], `${front}`);
  }
});

test('without a cache only those read between polls whose hold can come soon', async () => {
  for (const [pauseMs, change] of [
    [undefined, () => {}],
    [10400, (it) => it.page.soon = ''],
    [10400, (it) => it.progress.decided_per_s = 500],
  ]) {
    const buyer = waitingBuyer({});
    change(buyer);
    assert.deepEqual([await buyer.tick(), await buyer.tick()], [5200, pauseMs]);
  }
});

test('after a join without a cache, only those read early whose hold can come soon', async () => {
  for (const [pauseMs, page] of [[undefined, {}], [5200, { soon: '' }], [5200, { wait: '9000' }]]) {
    const buyer = waitingBuyer();
    Object.assign(buyer.page, page);
    buyer.watch.expectNoCache();
    assert.equal(await buyer.tick(), pauseMs);
    await buyer.watch.replacesPoll();
    buyer.watch.schedule();
    assert.equal(await buyer.tick(), 5200, 'the first poll still finds a cache');
  }
});

test('the number of people falls with the queue, and never rises', async () => {
  const buyer = waitingBuyer();
  for (const [waiting, shown] of [[99000, '50,000'], [83000, '41,000'], [86000, '41,000']]) {
    buyer.progress.ahead[1][1] = waiting;
    await buyer.tick();
    assert.equal(buyer.document.title, `About ${shown} people`);
  }
});
