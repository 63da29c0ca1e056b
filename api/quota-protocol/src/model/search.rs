//! Search through all states: depth first, which needs little memory, or breadth first, which finds
//! the shortest counterexample.
//!
//! States are compared by a 64-bit hash. Among ten million states, the probability that two have
//! the same hash is about one in 400,000.

use std::collections::{HashMap, VecDeque};

use foldhash::fast::FixedState;

use super::{
    checks::Violation,
    state::{ModelBounds, ModelState},
    steps::ModelStep,
};

/// Size of a finished search.
#[derive(Debug)]
pub(super) struct SearchSize {
    pub(super) states: usize,
    pub(super) steps: usize,
    pub(super) depth: usize,
}

/// Steps that lead to a violation.
#[derive(Debug)]
pub(super) struct Counterexample {
    pub(super) violation: Violation,
    /// Each step with the index of its region.
    pub(super) steps: Vec<(usize, ModelStep)>,
    /// The last state, as text.
    pub(super) state: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum SearchOrder {
    DepthFirst,
    BreadthFirst,
}

struct UnvisitedState {
    state: ModelState,
    hash: u64,
    depth: usize,
}

/// Step by which a state was first reached.
struct Predecessor {
    hash: u64,
    region: u8,
    step: ModelStep,
}

/// How every known state was first reached; `None` for the initial state.
type Predecessors = HashMap<u64, Option<Predecessor>, FixedState>;

/// Visits every state within the bounds, or stops at the first violation.
pub(super) fn search(
    bounds: &ModelBounds,
    order: SearchOrder,
) -> Result<SearchSize, Box<Counterexample>> {
    let state = ModelState::new(bounds);
    let hash = state.fingerprint();
    let mut predecessors = Predecessors::default();
    predecessors.insert(hash, None);
    let mut unvisited = VecDeque::from([UnvisitedState { state, hash, depth: 0 }]);
    let mut size = SearchSize { states: 1, steps: 0, depth: 0 };
    let pop = |unvisited: &mut VecDeque<UnvisitedState>| match order {
        SearchOrder::DepthFirst => unvisited.pop_back(),
        SearchOrder::BreadthFirst => unvisited.pop_front(),
    };
    while let Some(UnvisitedState { state, hash, depth }) = pop(&mut unvisited) {
        size.depth = size.depth.max(depth);
        for region in 0..state.regions.len() {
            for step in state.possible_steps(region, bounds) {
                let mut next = state.clone();
                let changed = next.take_step(region, step, bounds);
                if changed == Ok(false) {
                    continue;
                }
                next.send_messages(region, bounds);
                size.steps += 1;
                let next_hash = next.fingerprint();
                let is_new = !predecessors.contains_key(&next_hash);
                let mut checked = changed.and_then(|_| next.check(Some(&state)));
                if is_new {
                    checked = checked.and_then(|()| next.check_at_rest(bounds));
                    let predecessor = Predecessor { hash, region: region as u8, step };
                    predecessors.insert(next_hash, Some(predecessor));
                    size.states += 1;
                }
                if let Err(violation) = checked {
                    let mut steps = steps_to(&predecessors, hash);
                    steps.push((region, step));
                    let state = next.to_string();
                    return Err(Box::new(Counterexample { violation, steps, state }));
                }
                if is_new {
                    let depth = depth + 1;
                    unvisited.push_back(UnvisitedState { state: next, hash: next_hash, depth });
                }
            }
        }
    }
    Ok(size)
}

fn steps_to(predecessors: &Predecessors, mut hash: u64) -> Vec<(usize, ModelStep)> {
    let mut steps = Vec::new();
    while let Some(Some(predecessor)) = predecessors.get(&hash) {
        steps.push((usize::from(predecessor.region), predecessor.step));
        hash = predecessor.hash;
    }
    steps.reverse();
    steps
}
