//! Files that survive a power cut: each is complete, or as it was before.

use std::fs::File;
use std::io::{self, Write as _};
use std::os::unix::fs::OpenOptionsExt as _;
use std::path::Path;

/// Replaces a file. It is on disk when this returns. The file has one writer at a time.
pub fn replace_durably(path: &Path, content: &[u8]) -> io::Result<()> {
    let new = path.with_added_extension("new");
    write_synced(File::create(&new)?, content)?;
    std::fs::rename(&new, path)?;
    sync_folder_of(path)
}

/// Writes a new file that only its owner can read; fails if one exists. It is on disk when this
/// returns.
pub fn create_durably(path: &Path, content: &[u8]) -> io::Result<()> {
    write_synced(File::options().write(true).create_new(true).mode(0o600).open(path)?, content)?;
    sync_folder_of(path)
}

/// Makes creation and renaming of a file durable: that is a change of its folder.
pub fn sync_folder_of(path: &Path) -> io::Result<()> {
    let folder = path.parent().filter(|folder| !folder.as_os_str().is_empty());
    File::open(folder.unwrap_or(Path::new(".")))?.sync_all()
}

fn write_synced(mut file: File, content: &[u8]) -> io::Result<()> {
    file.write_all(content)?;
    file.sync_all()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_is_replaced_as_a_whole_and_created_only_once() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("state.json");
        create_durably(&path, b"a long first content").unwrap();
        assert_eq!(create_durably(&path, b"x").unwrap_err().kind(), io::ErrorKind::AlreadyExists);
        // Left behind by a crash in an earlier attempt.
        std::fs::write(
            folder.path().join("state.json.new"),
            "half of something longer than the next",
        )
        .unwrap();
        replace_durably(&path, b"second").unwrap();
        assert_eq!(std::fs::read(&path).unwrap(), b"second");
        assert_eq!(std::fs::read_dir(&folder).unwrap().count(), 1);
        sync_folder_of(Path::new("a-file-in-the-working-folder")).unwrap();
    }
}
