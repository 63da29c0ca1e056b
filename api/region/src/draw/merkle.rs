//! The Merkle tree of RFC 9162, section 2.1.
//!
//! A tree over the roots of equal blocks of a power of two leaves has the same root as the tree
//! over the leaves. So a path is the one within a block, followed by the one among the blocks.

use super::DrawHash;

/// The hash of a line, which has no line feed.
pub fn leaf(line: &str) -> DrawHash {
    DrawHash::of(&[&[0], line.as_bytes()])
}

/// The root above these hashes.
pub fn root(hashes: &[DrawHash]) -> DrawHash {
    match hashes {
        [] => DrawHash::of(&[]),
        [only] => *only,
        _ => {
            let (left, right) = hashes.split_at(left_size(hashes.len()));
            parent(&root(left), &root(right))
        }
    }
}

/// The siblings on the way from `hashes[index]` to the root, the lowest first.
pub fn path(hashes: &[DrawHash], index: usize) -> Vec<DrawHash> {
    if hashes.len() < 2 {
        return Vec::new();
    }
    let (left, right) = hashes.split_at(left_size(hashes.len()));
    let (mut below, sibling) = match index.checked_sub(left.len()) {
        None => (path(left, index), right),
        Some(index) => (path(right, index), left),
    };
    below.push(root(sibling));
    below
}

/// The root to which `path` leads from the leaf at `index` among `size` leaves. `None` if the path
/// has the wrong length.
pub fn root_from_path(
    leaf: DrawHash,
    index: usize,
    size: usize,
    path: &[DrawHash],
) -> Option<DrawHash> {
    if size < 2 {
        return (index < size && path.is_empty()).then_some(leaf);
    }
    let ((sibling, below), left) = (path.split_last()?, left_size(size));
    Some(match index.checked_sub(left) {
        None => parent(&root_from_path(leaf, index, left, below)?, sibling),
        Some(index) => parent(sibling, &root_from_path(leaf, index, size - left, below)?),
    })
}

/// The largest power of two below `size`, which is at least 2.
fn left_size(size: usize) -> usize {
    1 << (size - 1).ilog2()
}

fn parent(left: &DrawHash, right: &DrawHash) -> DrawHash {
    DrawHash::of(&[&[1], &left.0, &right.0])
}
