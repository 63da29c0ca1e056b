//! Converts the queue of release afaddab, for `ops upgrade`.
//!
//! The keys and values of its shards are still valid. Only the key of the commit sequence and the
//! function library had other names.

use crate::client::Queue;
use crate::redis_names::slot_of;
use crate::types::{ConcertQueue, QueueError};
use redis::Value;

const OLD_LIBRARY: &str = "boxoffice_queue_1";

/// Notes the old commit sequence under its new key, so that nodes still detect an older copy of the
/// database. Keeps the old key.
pub async fn copy_commit_seq(queue: &Queue, concert: ConcertQueue) -> Result<(), QueueError> {
    let noted = call_with_old_key(queue, "GET", concert.concert_id).await?;
    match redis::from_redis_value::<Option<u64>>(noted) {
        Ok(Some(commit_seq)) => queue.note_commit_seq(concert, commit_seq).await,
        Ok(None) => Ok(()),
        Err(_) => Err(QueueError::Corrupt("malformed commit sequence")),
    }
}

/// Removes the old keys of these concerts, and the old functions from all servers.
pub async fn remove_old_names(queue: &Queue, concert_ids: &[i32]) -> Result<(), QueueError> {
    for &concert_id in concert_ids {
        call_with_old_key(queue, "UNLINK", concert_id).await?;
    }

    let mut delete = redis::pipe();
    delete.cmd("FUNCTION").arg("DELETE").arg(OLD_LIBRARY);
    for server in &queue.router().map().servers {
        // The answer is ignored: the library may be gone already, and does no harm if it stays.
        server.send_other(&delete).await?;
    }
    Ok(())
}

async fn call_with_old_key(
    queue: &Queue,
    command: &str,
    concert_id: i32,
) -> Result<Value, QueueError> {
    let key = format!("bq{{{concert_id}}}book");
    let mut command = redis::cmd(command);
    command.arg(&key);
    Ok(queue.call(slot_of(&key), command).await?)
}
