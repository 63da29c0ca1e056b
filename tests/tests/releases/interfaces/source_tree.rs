//! The Rust source of a checkout, without tests. Finds items by name, wherever their files are.

use super::pattern;
use std::cell::OnceCell;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use syn::visit::Visit;
use syn::{Item, ItemFn, UseTree};

/// The libraries in `api/`, and their folders.
const API_CRATES: [(&str, &str); 4] = [
    ("arbiter_api", "api/arbiter"),
    ("common_api", "api/basics"),
    ("quota_protocol", "api/quota-protocol"),
    ("region_api", "api/region"),
];

pub(super) struct SourceFile {
    /// Relative to the checkout.
    pub path: PathBuf,
    pub text: String,
    /// Parsed on demand: most files are never needed.
    syntax: OnceCell<syn::File>,
}

impl SourceFile {
    /// The items at the top level.
    pub(super) fn items(&self) -> &[Item] {
        let parse = || {
            syn::parse_file(&self.text)
                .unwrap_or_else(|error| panic!("{}: {error}", self.path.display()))
        };
        &self.syntax.get_or_init(parse).items
    }

    /// Whether the file, a folder above it, or its crate in `api/` has this name.
    pub(super) fn is_in(&self, module: &str) -> bool {
        self.path.with_extension("").iter().any(|part| part == module)
            || API_CRATES.iter().any(|(name, path)| *name == module && self.path.starts_with(path))
    }

    /// The modules in the `use` line that imports `name`.
    fn origin_of(&self, name: &str) -> Vec<String> {
        fn search(tree: &UseTree, name: &str) -> Option<Vec<String>> {
            match tree {
                UseTree::Name(leaf) => (leaf.ident == name).then(Vec::new),
                UseTree::Group(group) => group.items.iter().find_map(|tree| search(tree, name)),
                UseTree::Path(path) => {
                    Some([vec![path.ident.to_string()], search(&path.tree, name)?].concat())
                }
                _ => None,
            }
        }
        let found = self.items().iter().find_map(|item| match item {
            Item::Use(import) => search(&import.tree, name),
            _ => None,
        });
        found.unwrap_or_default()
    }
}

pub(super) struct SourceTree {
    pub files: Vec<SourceFile>,
    /// For each name, the indexes of the files that define it.
    definitions: BTreeMap<String, Vec<usize>>,
}

impl SourceTree {
    pub(super) fn read(checkout: &Path) -> Self {
        let mut files = Vec::new();
        for folder in
            ["api", "common", "edge", "ops", "quota-arbiter", "region-node", "tests/harness"]
        {
            read_folder(checkout, Path::new(folder), &mut files);
        }
        files.sort_by(|a, b| a.path.cmp(&b.path));

        let head = pattern(
            r"^(?:pub |pub\(.*?\) )?(?:async |const )?(?:fn|struct|enum|const) [[:word:]]+",
        );
        let mut definitions: BTreeMap<String, Vec<usize>> = BTreeMap::new();
        for (index, file) in files.iter().enumerate() {
            let lines = file.text.lines().filter(|line| line.starts_with(char::is_lowercase));
            for (_, name) in lines.filter_map(|line| head.find(line)?.as_str().rsplit_once(' ')) {
                definitions.entry(name.to_owned()).or_default().push(index);
            }
        }
        Self { files, definitions }
    }

    /// The item that `path` means in the file `from`. Of several with that name, it is the one in
    /// the modules that path and import name, and then the nearest.
    pub(super) fn find(&self, from: &SourceFile, path: &[String]) -> Option<(&SourceFile, &Item)> {
        let (name, modules) = path.split_last()?;
        let candidates = self.definitions.get(name)?.iter().map(|index| &self.files[*index]);
        let modules = [&from.origin_of(&path[0]), modules].concat();
        let file = candidates.max_by_key(|file| {
            let named = modules.iter().filter(|module| file.is_in(module)).count();
            (named, file.path.iter().zip(&from.path).take_while(|(a, b)| a == b).count())
        })?;

        let item = file.items().iter().find(|item| match item {
            Item::Const(item) => item.ident == name,
            Item::Enum(item) => item.ident == name,
            Item::Fn(item) => item.sig.ident == name,
            Item::Struct(item) => item.ident == name,
            _ => false,
        })?;
        Some((file, item))
    }

    /// Like [`Self::find`], for functions.
    pub(super) fn function(
        &self,
        from: &SourceFile,
        path: &[String],
    ) -> Option<(&SourceFile, &ItemFn)> {
        match self.find(from, path)? {
            (file, Item::Fn(function)) => Some((file, function)),
            _ => None,
        }
    }

    /// The first file below `folder` that contains `text`.
    pub(super) fn file_with(&self, folder: &str, text: &str) -> &SourceFile {
        let mut files = self.files.iter().filter(|file| file.path.starts_with(folder));
        let found = files.find(|file| file.text.contains(text));
        found.unwrap_or_else(|| panic!("no file in {folder} contains `{text}`"))
    }
}

fn read_folder(checkout: &Path, folder: &Path, files: &mut Vec<SourceFile>) {
    for entry in std::fs::read_dir(checkout.join(folder)).into_iter().flatten().flatten() {
        let name = entry.file_name().to_string_lossy().into_owned();
        let path = folder.join(&name);
        if entry.path().is_dir() && !["tests", "bin", "target"].contains(&name.as_str()) {
            read_folder(checkout, &path, files);
        } else if name.ends_with(".rs") && !name.ends_with("tests.rs") {
            let mut text = std::fs::read_to_string(entry.path()).expect("a text file");
            text.truncate(text.find("\n#[cfg(test)]\nmod tests {").unwrap_or(text.len()));
            files.push(SourceFile { path, text, syntax: OnceCell::new() });
        }
    }
}

/// The names in `a::b::C`.
pub(super) fn segments(path: &syn::Path) -> Vec<String> {
    path.segments.iter().map(|segment| segment.ident.to_string()).collect()
}

/// Like [`segments`], for a path in a text.
pub(super) fn split_path(path: &str) -> Vec<String> {
    path.split("::").map(|name| name.trim().to_owned()).collect()
}

/// All identifiers in the visited syntax, in order.
#[derive(Default)]
pub(super) struct Identifiers(pub Vec<String>);

impl Visit<'_> for Identifiers {
    fn visit_ident(&mut self, identifier: &syn::Ident) {
        self.0.push(identifier.to_string());
    }
}

/// The arguments of all attributes whose path ends with `name`, as text.
pub(super) fn attribute_arguments(attributes: &[syn::Attribute], name: &str) -> String {
    let lists = attributes.iter().filter_map(|attribute| attribute.meta.require_list().ok());
    let lists = lists.filter(|list| segments(&list.path).last().is_some_and(|last| last == name));
    lists.map(|list| list.tokens.to_string()).collect::<Vec<_>>().join(",")
}
