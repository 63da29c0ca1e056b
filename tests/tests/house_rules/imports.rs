//! Reads which top modules of a crate import which others, outside `#[cfg(test)]`.
//!
//! The crate's root is no module of the graph. A name that it imports stands for the module from
//! which the name comes.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use syn::buffer::{Cursor, TokenBuffer};
use syn::visit::{self, Visit};
use syn::{Attribute, ImplItemFn, Item, ItemMod, ItemUse, UseTree};

pub(super) type SourceTexts = BTreeMap<PathBuf, String>;
/// For each top module, the modules that it imports, each with the first such import.
pub(super) type ImportGraph = BTreeMap<String, BTreeMap<String, String>>;

/// The graph of the crate whose `lib.rs` or `main.rs` is `root`.
pub(super) fn import_graph(sources: &SourceTexts, root: &Path) -> ImportGraph {
    let syntax = parse(sources, root);
    let mut reader = ImportReader {
        sources,
        origins: origins(&syntax, root),
        file: root.to_owned(),
        folder: root.with_file_name(""),
        module: Vec::new(),
        graph: ImportGraph::new(),
    };
    reader.visit_file(&syntax);
    reader.graph
}

fn parse(sources: &SourceTexts, file: &Path) -> syn::File {
    let text = sources.get(file).unwrap_or_else(|| panic!("{} is missing", file.display()));
    syn::parse_file(text).unwrap_or_else(|error| panic!("{}: {error}", file.display()))
}

/// The top module behind each name in the crate's root.
fn origins(root: &syn::File, file: &Path) -> BTreeMap<String, String> {
    let (mut origins, mut imports) = (BTreeMap::new(), Vec::new());
    for item in &root.items {
        match item {
            Item::Mod(module) => {
                origins.insert(module.ident.to_string(), module.ident.to_string());
            }
            Item::Use(import) => imports.extend(flatten(&import.tree, &[])),
            _ => {}
        }
    }

    // One import may build on another, in any order.
    for _ in 0..imports.len() {
        for (name, path) in &imports {
            let first = path.iter().find(|part| *part != "crate" && *part != "self");
            let Some(module) = first.and_then(|first| origins.get(first)).cloned() else {
                continue;
            };
            assert!(name != "*", "{}: import the items of {module} by name", file.display());
            origins.entry(name.clone()).or_insert(module);
        }
    }
    origins
}

/// The names that a `use` line introduces, with their paths.
fn flatten(tree: &UseTree, above: &[String]) -> Vec<(String, Vec<String>)> {
    let path_to = |name: &syn::Ident| [above, &[name.to_string()]].concat();
    match tree {
        UseTree::Path(path) => flatten(&path.tree, &path_to(&path.ident)),
        UseTree::Group(group) => group.items.iter().flat_map(|tree| flatten(tree, above)).collect(),
        UseTree::Name(leaf) if leaf.ident == "self" => {
            vec![(above.last().cloned().unwrap_or_default(), above.to_vec())]
        }
        UseTree::Name(leaf) => vec![(leaf.ident.to_string(), path_to(&leaf.ident))],
        UseTree::Rename(leaf) => vec![(leaf.rename.to_string(), path_to(&leaf.ident))],
        UseTree::Glob(_) => vec![("*".to_owned(), above.to_vec())],
    }
}

fn is_for_tests(attributes: &[Attribute]) -> bool {
    let mut lists = attributes.iter().filter_map(|attribute| attribute.meta.require_list().ok());
    lists.any(|list| list.path.is_ident("cfg") && list.tokens.to_string() == "test")
}

struct ImportReader<'a> {
    sources: &'a SourceTexts,
    origins: BTreeMap<String, String>,
    file: PathBuf,
    /// The folder for the submodules of `module`.
    folder: PathBuf,
    /// The module that is being read, below the crate.
    module: Vec<String>,
    graph: ImportGraph,
}

impl ImportReader<'_> {
    /// Adds an edge if the path leads through the crate's root into another top module.
    fn note_path(&mut self, path: &[String]) {
        let Some(from) = self.module.first() else { return };
        let levels_up = path.iter().take_while(|part| *part == "super").count();
        let name_in_root = match path {
            [first, name, ..] if first == "crate" => Some(name),
            _ => path.get(levels_up).filter(|_| levels_up == self.module.len()),
        };

        let to = name_in_root.and_then(|name| self.origins.get(name));
        if let Some(to) = to.filter(|to| *to != from) {
            let import = || format!("{} uses {}", self.file.display(), path.join("::"));
            self.graph.entry(from.clone()).or_default().entry(to.clone()).or_insert_with(import);
        }
    }

    /// Finds the paths in the arguments of a macro or an attribute, which `syn` does not parse.
    fn note_tokens(&mut self, mut cursor: Cursor<'_>) {
        let mut path = Vec::new();
        while let Some((_, next)) = cursor.token_tree() {
            if let Some((inside, ..)) = cursor.any_group() {
                self.note_tokens(inside);
            }
            path.extend(cursor.ident().map(|(name, _)| name.to_string()));
            cursor = skip_colon(next).and_then(skip_colon).unwrap_or_else(|| {
                self.note_path(&std::mem::take(&mut path));
                next
            });
        }
    }
}

fn skip_colon(cursor: Cursor<'_>) -> Option<Cursor<'_>> {
    cursor.punct().filter(|(sign, _)| sign.as_char() == ':').map(|(_, next)| next)
}

impl Visit<'_> for ImportReader<'_> {
    fn visit_item(&mut self, item: &Item) {
        let attributes: &[Attribute] = match item {
            Item::Const(item) => &item.attrs,
            Item::Enum(item) => &item.attrs,
            Item::Fn(item) => &item.attrs,
            Item::Impl(item) => &item.attrs,
            Item::Macro(item) => &item.attrs,
            Item::Mod(item) => &item.attrs,
            Item::Static(item) => &item.attrs,
            Item::Struct(item) => &item.attrs,
            Item::Trait(item) => &item.attrs,
            Item::Type(item) => &item.attrs,
            Item::Use(item) => &item.attrs,
            _ => &[],
        };
        if !is_for_tests(attributes) {
            visit::visit_item(self, item);
        }
    }

    fn visit_impl_item_fn(&mut self, method: &ImplItemFn) {
        if !is_for_tests(&method.attrs) {
            visit::visit_impl_item_fn(self, method);
        }
    }

    fn visit_item_mod(&mut self, module: &ItemMod) {
        self.module.push(module.ident.to_string());
        self.folder.push(module.ident.to_string());

        if module.content.is_some() {
            visit::visit_item_mod(self, module);
        } else {
            let beside = self.folder.with_extension("rs");
            let file = if self.sources.contains_key(&beside) {
                beside
            } else {
                self.folder.join("mod.rs")
            };
            let outer = std::mem::replace(&mut self.file, file);
            self.visit_file(&parse(self.sources, &self.file));
            self.file = outer;
        }

        self.folder.pop();
        self.module.pop();
    }

    fn visit_item_use(&mut self, import: &ItemUse) {
        for (_, path) in flatten(&import.tree, &[]) {
            self.note_path(&path);
        }
    }

    fn visit_path(&mut self, path: &syn::Path) {
        let names: Vec<String> = path.segments.iter().map(|part| part.ident.to_string()).collect();
        self.note_path(&names);
        visit::visit_path(self, path);
    }

    fn visit_macro(&mut self, call: &syn::Macro) {
        self.visit_path(&call.path);
        self.note_tokens(TokenBuffer::new2(call.tokens.clone()).begin());
    }

    fn visit_meta_list(&mut self, list: &syn::MetaList) {
        self.note_tokens(TokenBuffer::new2(list.tokens.clone()).begin());
    }
}
