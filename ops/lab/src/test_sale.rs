//! Simulated buyers and audits for the regions and clusters of tests and benches.

use anyhow::Result;
use cluster::{ClusterFile, client};
use load::{LoadOptions, LoadResult, LoadTarget};
use local::{TestCluster, TestRegion};
use operator::verify_command;
use verify::{AuditEvidence, AuditSources, AuditVerdict};

/// A sale that tests and benches run and verify.
pub trait TestSale: Sync {
    /// Describes the servers.
    fn servers(&self) -> ClusterFile;

    /// Target of simulated buyers.
    fn load_target(&self) -> LoadTarget {
        LoadTarget::of(&self.servers())
    }

    /// Runs simulated buyers.
    fn run_load(&self, options: &LoadOptions) -> impl Future<Output = Result<LoadResult>> + Send {
        async { load::run(&self.load_target(), options, false).await }
    }

    /// Verifies the books against the records of all simulated buyers, of the payment provider and
    /// of the arbiters.
    fn verify(&self) -> impl Future<Output = Result<AuditVerdict>> + Send {
        async { verify_command::audit_cluster(&self.servers(), None, Vec::new()).await }
    }

    /// Collects the data that [`Self::verify`] checks.
    fn evidence(&self) -> impl Future<Output = Result<AuditEvidence>> + Send {
        async {
            let sources = AuditSources::of(&self.servers(), None, Vec::new())?;
            verify::gather_evidence(&client::http()?, &sources).await
        }
    }
}

impl TestSale for TestCluster {
    fn servers(&self) -> ClusterFile {
        self.cluster_file()
    }
}

impl TestSale for TestRegion {
    fn servers(&self) -> ClusterFile {
        self.cluster_file()
    }

    /// Spreads the buyers over all running nodes.
    fn load_target(&self) -> LoadTarget {
        let nodes = self.nodes.iter().filter(|node| node.is_started());
        let regions = nodes
            .map(|node| (format!("node-{}", node.number), format!("http://{}", node.public)))
            .collect();
        LoadTarget { regions, ..LoadTarget::of(&self.servers()) }
    }
}
