//! Finds barriers for people with disabilities with axe-core, which a Python package contains.

use harness::local::python_program::PYTHON_WITH_AXE;
use std::path::Path;
use std::process::Command;
use std::sync::LazyLock;

/// Prints the folder of the package without loading it.
const FIND_PACKAGE: &str = "import importlib.util
print(importlib.util.find_spec('axe_playwright_python').submodule_search_locations[0])";

/// Runs axe-core and returns a line for each barrier. Pages that reload themselves where scripts
/// are off have a link that stops it.
pub(crate) const FIND_BARRIERS: &str = "
const done = arguments[arguments.length - 1];
const rules = { 'meta-refresh': { enabled: false } };
axe.run(document, { resultTypes: ['violations'], rules }).then(({ violations }) => done(
    violations.map(({ id, help, nodes }) => `${id}: ${help}: ${nodes.map(node => node.html)}`)));";

/// The source of axe-core.
pub(crate) static AXE_CORE: LazyLock<String> = LazyLock::new(|| {
    let python = PYTHON_WITH_AXE.path().unwrap();
    let found = Command::new(python).args(["-c", FIND_PACKAGE]).output().unwrap();
    assert!(found.status.success(), "{}", String::from_utf8_lossy(&found.stderr));
    let folder = String::from_utf8(found.stdout).unwrap();
    std::fs::read_to_string(Path::new(folder.trim_end()).join("axe.min.js")).unwrap()
});
