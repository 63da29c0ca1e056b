//! A private Redis Cluster for tests and benches, whose slots can be moved.
//!
//! Dropping the value stops the nodes and removes their folders.

use super::{
    LocalRedis, LocalServerError, ProcessLifetime, RedisSpec, TemporaryFolder, free_port,
    own_address, testing,
};
use crate::StateWait;
use cluster::secrets::new_password;
use nix::sys::signal::Signal;
use redis::aio::MultiplexedConnection;
use std::ops::Range;
use std::time::{Duration, Instant};

/// Slots of every Redis Cluster.
const SLOTS: usize = 16_384;
/// Nodes of a cluster that is started without a size.
const DEFAULT_NODES: usize = 3;
/// Time limit for forming the cluster. It takes one or two seconds on an idle machine.
const FORMED_WITHIN: Duration = Duration::from_secs(30);
/// A node that does not answer for this time counts as failed.
const NODE_TIMEOUT_MS: u64 = 5_000;

/// A private Redis Cluster.
pub struct RedisCluster {
    /// The nodes, in the order of their slots after the start.
    pub nodes: Vec<LocalRedis>,
    /// One connection per node.
    pub connections: Vec<MultiplexedConnection>,
    ids: Vec<String>,
    password: String,
    // Dropped last, because the nodes write into it.
    folder: TemporaryFolder,
}

/// Result of moving a slot.
#[derive(Debug, Clone, Copy)]
pub struct SlotMove {
    /// Index of the new node.
    pub to: usize,
    /// Number of moved keys.
    pub keys: usize,
    pub took: Duration,
}

/// Sends one command. An error answer of Redis is returned as an error.
pub async fn ask<T: redis::FromRedisValue>(
    connection: &mut MultiplexedConnection,
    command: &[&str],
) -> Result<T, LocalServerError> {
    let (name, arguments) = command.split_first().unwrap_or((&"PING", &[]));
    Ok(redis::cmd(name).arg(arguments).query_async(connection).await?)
}

/// Slots of a node after the start: equal ranges, as `redis-cli --cluster create` assigns them.
fn first_slots(node: usize, nodes: usize) -> Range<usize> {
    let start = |node: usize| (SLOTS * node + nodes / 2) / nodes;
    start(node)..start(node + 1)
}

impl RedisCluster {
    /// Starts three nodes and waits until they form a cluster.
    pub async fn start() -> Result<Self, LocalServerError> {
        Self::start_with(&new_password()).await
    }

    /// Like [`Self::start`], with a given password.
    pub async fn start_with(password: &str) -> Result<Self, LocalServerError> {
        Self::start_nodes(DEFAULT_NODES, password).await
    }

    /// Like [`Self::start_with`], with a given number of nodes. All are primaries.
    pub async fn start_nodes(nodes: usize, password: &str) -> Result<Self, LocalServerError> {
        let mut cluster = Self {
            nodes: Vec::new(),
            connections: Vec::new(),
            ids: Vec::new(),
            password: password.to_owned(),
            folder: testing::temporary_folder("cluster")?,
        };
        for number in 0..nodes {
            let bus = cluster.add_node(number).await?;
            let mut connection = cluster.connections[number].clone();
            cluster.ids.push(ask(&mut connection, &["CLUSTER", "MYID"]).await?);
            let slots = first_slots(number, nodes);
            let (first, last) = (slots.start.to_string(), (slots.end - 1).to_string());
            let _: () = ask(&mut connection, &["CLUSTER", "ADDSLOTSRANGE", &first, &last]).await?;
            let _: () =
                ask(&mut connection, &["CLUSTER", "SET-CONFIG-EPOCH", &(number + 1).to_string()])
                    .await?;
            let (host, port) = (
                cluster.nodes[number].host().to_string(),
                cluster.nodes[number].port().to_string(),
            );
            if number > 0 {
                let meet = ["CLUSTER", "MEET", &host, &port, &bus.to_string()];
                let _: () = ask(&mut cluster.connections[0], &meet).await?;
            }
        }
        cluster.formed().await?;
        Ok(cluster)
    }

    async fn formed(&mut self) -> Result<(), LocalServerError> {
        let (begun, wait) = (Instant::now(), StateWait::at_most(FORMED_WITHIN).every_ms(20));
        let all_known = format!("cluster_known_nodes:{}\r", self.nodes.len());
        for (node, connection) in self.nodes.iter().zip(&mut self.connections) {
            loop {
                let info: String = ask(connection, &["CLUSTER", "INFO"]).await?;
                if info.contains("cluster_state:ok") && info.contains(&all_known) {
                    break;
                }
                if !wait.pause().await {
                    let server = format!("Redis Cluster node {}", node.url());
                    return Err(LocalServerError::not_ready(server, begun, info, node.log()));
                }
            }
        }
        Ok(())
    }

    /// Starts a node and returns its cluster bus port.
    async fn add_node(&mut self, number: usize) -> Result<u16, LocalServerError> {
        let address = own_address();
        let bus = free_port(address)?;
        let spec = RedisSpec {
            folder: self.folder.path().join(number.to_string()),
            address,
            port: free_port(address)?,
            password: self.password.clone(),
            extra: vec![
                "cluster-enabled yes".to_owned(),
                format!("cluster-port {bus}"),
                // Without this, other nodes would look for the node at 127.0.0.1.
                format!("cluster-announce-ip {address}"),
                format!("cluster-node-timeout {NODE_TIMEOUT_MS}"),
            ],
            lifetime: ProcessLifetime::WithOwner(Signal::SIGKILL),
        };
        let node = LocalRedis::start(spec).await?;
        self.connections.push(node.connect().await?);
        self.nodes.push(node);
        Ok(bus)
    }

    /// Password of every node.
    pub fn password(&self) -> &str {
        &self.password
    }

    /// Returns the slot of a key as computed by Redis.
    pub async fn slot_of(&mut self, key: &str) -> Result<u16, LocalServerError> {
        ask(&mut self.connections[0], &["CLUSTER", "KEYSLOT", key]).await
    }

    /// Returns the index of the node that had this slot after the start of three nodes.
    pub fn first_holder(slot: u16) -> usize {
        let slot = usize::from(slot);
        (0..DEFAULT_NODES)
            .find(|node| first_slots(*node, DEFAULT_NODES).contains(&slot))
            .unwrap_or(0)
    }

    /// Moves a slot key by key. After each key it waits for `pause`, so that clients see a slot
    /// that is partly moved.
    pub async fn move_slot(
        &mut self,
        slot: u16,
        from: usize,
        to: usize,
        pause: Duration,
    ) -> Result<SlotMove, LocalServerError> {
        let slot = slot.to_string();
        let (source, target) = (self.ids[from].clone(), self.ids[to].clone());
        let begun = Instant::now();
        let _: () =
            ask(&mut self.connections[to], &["CLUSTER", "SETSLOT", &slot, "IMPORTING", &source])
                .await?;
        let _: () =
            ask(&mut self.connections[from], &["CLUSTER", "SETSLOT", &slot, "MIGRATING", &target])
                .await?;
        let (host, port) = (self.nodes[to].host().to_string(), self.nodes[to].port().to_string());
        let mut keys = 0;
        loop {
            let found: Vec<String> =
                ask(&mut self.connections[from], &["CLUSTER", "GETKEYSINSLOT", &slot, "1"]).await?;
            let Some(key) = found.first() else { break };
            let migrate =
                ["MIGRATE", &host, &port, "", "0", "5000", "AUTH", &self.password, "KEYS", key];
            let _: () = ask(&mut self.connections[from], &migrate).await?;
            keys += 1;
            tokio::time::sleep(pause).await;
        }
        let others = (0..self.nodes.len()).filter(|node| ![to, from].contains(node));
        for node in [to, from].into_iter().chain(others) {
            let _: () =
                ask(&mut self.connections[node], &["CLUSTER", "SETSLOT", &slot, "NODE", &target])
                    .await?;
        }
        Ok(SlotMove { to, keys, took: begun.elapsed() })
    }
}

impl Drop for RedisCluster {
    fn drop(&mut self) {
        // Stops the nodes before their folder is removed.
        self.nodes.clear();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_nodes_share_all_slots_equally() {
        assert_eq!(first_slots(0, 1), 0..16_384);
        let ranges = [0, 1, 2].map(|node| first_slots(node, 3));
        assert_eq!(ranges, [0..5_461, 5_461..10_923, 10_923..16_384]);
    }
}
