//! A Merkle tree over texts, so that one signature of its root covers them all.
//!
//! Leaves and inner nodes have different prefixes, as in RFC 6962, so neither can pass for the
//! other. Two siblings are hashed in ascending order, so a path needs no positions. A path reveals
//! nothing about the other texts: each contains an HMAC that nobody can guess.

use sha2::{Digest as _, Sha256};

/// Length of a truncated hash. Only the signer chooses texts, so a forger needs a second preimage:
/// 2^128 hashes even with four billion signed hashes as targets.
pub(crate) const HASH_BYTES: usize = 20;

pub(crate) type TreeHash = [u8; HASH_BYTES];

/// The root at index 1, the children of node `n` at `2n` and `2n + 1`, the leaves in the last half.
pub(crate) struct HashTree(Vec<TreeHash>);

impl HashTree {
    /// `None` without texts.
    pub(crate) fn new(texts: &[&mut String]) -> Option<Self> {
        let mut nodes = vec![[0; HASH_BYTES]; texts.len()];
        nodes.extend(texts.iter().map(|text| hash_leaf(text)));
        for node in (1..texts.len()).rev() {
            nodes[node] = hash_siblings(nodes[2 * node], &nodes[2 * node + 1]);
        }
        (!texts.is_empty()).then_some(Self(nodes))
    }

    pub(crate) fn root(&self) -> TreeHash {
        self.0[1]
    }

    /// The siblings on the way from a text to the root.
    pub(crate) fn path(&self, text_index: usize) -> impl Iterator<Item = &TreeHash> {
        let leaf = self.0.len() / 2 + text_index;
        (0..leaf.ilog2()).map(move |level| &self.0[(leaf >> level) ^ 1])
    }
}

/// The root to which `path` leads from `text`.
pub(crate) fn root_of(text: &str, path: &[TreeHash]) -> TreeHash {
    path.iter().fold(hash_leaf(text), hash_siblings)
}

fn hash_leaf(text: &str) -> TreeHash {
    truncate(Sha256::new_with_prefix([0]).chain_update(text))
}

fn hash_siblings(one: TreeHash, other: &TreeHash) -> TreeHash {
    let (first, second) = (one.min(*other), one.max(*other));
    truncate(Sha256::new_with_prefix([1]).chain_update(first).chain_update(second))
}

fn truncate(hash: Sha256) -> TreeHash {
    let hash = hash.finalize();
    std::array::from_fn(|index| hash[index])
}
