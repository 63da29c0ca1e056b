//! The archive of a database's log without the service, for `bench purchase --backup`.

use super::database::ArchivedDatabase;
use super::recovery_file::{self, BackupStore};
use super::store::OpenStore;
use anyhow::Result;
use cluster::RegionAccess;
use cluster::home::ClusterHome;
use std::path::Path;

/// Lets a region's database archive its log as that of an installation does. Store and key are in
/// `folder`, which PostgreSQL's account must reach.
pub async fn archive_into_folder(region: &RegionAccess, folder: &Path) -> Result<()> {
    let home = ClusterHome::new(Some(folder.join("backup-home")))?;
    home.create()?;
    crate::backup::key::ensure(&home)?;
    let store = BackupStore::Folder(folder.to_string_lossy().into_owned());
    recovery_file::write(&home, Some(&store))?;

    let store = OpenStore::new(&recovery_file::file(&home), &folder.join("backup-work"))?;
    let database = ArchivedDatabase::connect(region).await?;
    let state = database.state().await?;
    store.configure(&state.data, 1)?;
    database.begin_path(&state, &store, &store.list().await?).await.map(drop)
}
