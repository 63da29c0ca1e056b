//! The Helm chart, built into the program so that an installation needs no source tree.

macro_rules! chart_file {
    ($path:literal) => {
        ($path, include_str!(concat!("../../../packages/helm/boxoffice/", $path)))
    };
}

/// Each file of the chart: its path in the chart's folder, and its text.
pub const FILES: &[(&str, &str)] = &[
    chart_file!("Chart.yaml"),
    chart_file!("templates/_parts.tpl"),
    chart_file!("templates/arbiter.yaml"),
    chart_file!("templates/edge.yaml"),
    chart_file!("templates/migration.yaml"),
    chart_file!("templates/nodes.yaml"),
    chart_file!("templates/proxy.yaml"),
    chart_file!("values.schema.json"),
    chart_file!("values.yaml"),
];

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeSet;
    use std::path::{Path, PathBuf};

    fn files_below(path: &Path) -> BTreeSet<PathBuf> {
        if path.is_file() {
            return BTreeSet::from([path.to_owned()]);
        }
        path.read_dir().unwrap().flat_map(|entry| files_below(&entry.unwrap().path())).collect()
    }

    #[test]
    fn the_list_has_every_file_of_the_chart() {
        let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../packages/helm/boxoffice");
        let listed: BTreeSet<PathBuf> = FILES.iter().map(|(path, _)| folder.join(path)).collect();
        assert_eq!(listed, files_below(&folder));
    }

    #[test]
    fn the_chart_asks_for_the_image_of_this_version() {
        let (_, chart) = chart_file!("Chart.yaml");
        let line = format!("appVersion: \"{}\"", env!("CARGO_PKG_VERSION"));
        assert!(chart.contains(&line), "write {line} in Chart.yaml");
    }
}
