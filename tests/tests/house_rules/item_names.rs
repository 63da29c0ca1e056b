//! Reads the names that libraries define and export, and follows `use` lines across crates.
//!
//! An item is identified by the path of its definition. Of the macros, only `statements!` is read.

use super::imports::{SourceTexts, flatten, is_for_tests, parse};
use std::collections::BTreeMap;
use std::path::Path;
use syn::{Attribute, ImplItem, Item, ItemImpl, TraitItem, Visibility};

/// The scope that holds the crates.
pub(super) const CRATES: &str = "";

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Exposure {
    Private,
    /// `pub` with `#[doc(hidden)]`.
    Internal,
    Public,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum ItemKind {
    Module,
    Type,
    /// A field, a variant or a function of a trait.
    Part,
    /// A function, a constant or a macro.
    Value,
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Definition {
    pub path: String,
    pub kind: ItemKind,
}

impl Definition {
    fn new(scope: &str, name: &str, kind: ItemKind) -> Self {
        Self { path: join(scope, name), kind }
    }

    pub(super) fn is_scope(&self) -> bool {
        matches!(self.kind, ItemKind::Module | ItemKind::Type)
    }
}

/// A name in a module or a type. That of a field begins with a dot.
pub(super) struct NamedItem {
    pub name: String,
    pub exposure: Exposure,
    pub definition: Definition,
}

enum Origin {
    Defined(ItemKind),
    Imported(Vec<String>),
}

struct Declaration {
    name: String,
    exposure: Exposure,
    origin: Origin,
}

#[derive(Default)]
pub(super) struct ItemNames {
    scopes: BTreeMap<String, Vec<Declaration>>,
    /// With their modules. Their types can be found only when all modules are known.
    pending_impls: Vec<(String, ItemImpl)>,
}

pub(super) fn join(scope: &str, name: &str) -> String {
    if scope == CRATES { name.to_owned() } else { format!("{scope}::{name}") }
}

fn exposure(visibility: &Visibility, attributes: &[Attribute]) -> Exposure {
    let is_public = matches!(visibility, Visibility::Public(_));
    if is_public { marked_exposure(attributes) } else { Exposure::Private }
}

fn marked_exposure(attributes: &[Attribute]) -> Exposure {
    let mut lists = attributes.iter().filter_map(|attribute| attribute.meta.require_list().ok());
    if is_for_tests(attributes) {
        Exposure::Private
    } else if lists.any(|list| list.path.is_ident("doc") && list.tokens.to_string() == "hidden") {
        Exposure::Internal
    } else {
        Exposure::Public
    }
}

impl ItemNames {
    /// Reads each `src/lib.rs`, under the name of its package in the `Cargo.toml` above it.
    pub(super) fn read(sources: &SourceTexts) -> Self {
        let mut names = Self::default();
        for root in sources.keys().filter(|file| file.ends_with("src/lib.rs")) {
            let folder = root.parent().expect("the folder src");
            let manifest = &sources[&folder.with_file_name("Cargo.toml")];
            let name = manifest.lines().find_map(|line| line.strip_prefix("name = "));
            let name = name.expect("a package has a name").trim_matches('"').replace('-', "_");
            names.define(CRATES, &name, Exposure::Public, ItemKind::Module);
            names.read_module(sources, folder, &name, parse(sources, root).items);
        }
        for (module, block) in std::mem::take(&mut names.pending_impls) {
            names.read_impl(&module, &block);
        }
        names
    }

    fn declare(&mut self, scope: &str, name: String, exposure: Exposure, origin: Origin) {
        self.scopes.entry(scope.to_owned()).or_default().push(Declaration {
            name,
            exposure,
            origin,
        });
    }

    fn define(&mut self, scope: &str, name: impl ToString, exposure: Exposure, kind: ItemKind) {
        self.declare(scope, name.to_string(), exposure, Origin::Defined(kind));
    }

    fn read_module(
        &mut self,
        sources: &SourceTexts,
        folder: &Path,
        module: &str,
        items: Vec<Item>,
    ) {
        for item in items {
            match item {
                Item::Mod(inner) if !is_for_tests(&inner.attrs) => {
                    let name = inner.ident.to_string();
                    self.define(
                        module,
                        &name,
                        exposure(&inner.vis, &inner.attrs),
                        ItemKind::Module,
                    );
                    let folder = folder.join(&name);
                    let beside = folder.with_extension("rs");
                    let items = match inner.content {
                        Some((_, items)) => items,
                        None if sources.contains_key(&beside) => parse(sources, &beside).items,
                        None => parse(sources, &folder.join("mod.rs")).items,
                    };
                    self.read_module(sources, &folder, &join(module, &name), items);
                }
                Item::Use(import) => {
                    let start = import.leading_colon.map(|_| CRATES.to_owned());
                    let exposure = exposure(&import.vis, &import.attrs);
                    for (name, path) in flatten(&import.tree, start.as_slice()) {
                        self.declare(module, name, exposure, Origin::Imported(path));
                    }
                }
                Item::Impl(block) if block.trait_.is_none() => {
                    self.pending_impls.push((module.to_owned(), block));
                }
                Item::Macro(call) if call.mac.path.is_ident("statements") => {
                    let words: Vec<_> =
                        call.mac.tokens.into_iter().map(|it| it.to_string()).collect();
                    for pair in words.windows(2).filter(|pair| pair[1] == "finds") {
                        self.define(module, &pair[0], Exposure::Internal, ItemKind::Value);
                    }
                }
                Item::Macro(syn::ItemMacro { ident: Some(name), attrs, .. })
                    if attrs.iter().any(|it| it.path().is_ident("macro_export")) =>
                {
                    self.define(crate_of(module), name, marked_exposure(&attrs), ItemKind::Value);
                }
                other => self.read_definition(module, &other),
            }
        }
    }

    fn read_definition(&mut self, module: &str, item: &Item) {
        let (name, visibility, attributes, kind) = match item {
            Item::Const(it) => (&it.ident, &it.vis, &it.attrs, ItemKind::Value),
            Item::Fn(it) => (&it.sig.ident, &it.vis, &it.attrs, ItemKind::Value),
            Item::Static(it) => (&it.ident, &it.vis, &it.attrs, ItemKind::Value),
            Item::Enum(it) => (&it.ident, &it.vis, &it.attrs, ItemKind::Type),
            Item::Struct(it) => (&it.ident, &it.vis, &it.attrs, ItemKind::Type),
            Item::Trait(it) => (&it.ident, &it.vis, &it.attrs, ItemKind::Type),
            Item::Type(it) => (&it.ident, &it.vis, &it.attrs, ItemKind::Type),
            _ => return,
        };
        self.define(module, name, exposure(visibility, attributes), kind);

        let scope = join(module, &name.to_string());
        let mut part = |name: String, exposure| self.define(&scope, name, exposure, ItemKind::Part);
        match item {
            Item::Enum(it) => {
                for variant in &it.variants {
                    part(variant.ident.to_string(), marked_exposure(&variant.attrs));
                }
            }
            Item::Struct(it) => {
                for (index, field) in it.fields.iter().enumerate() {
                    let name = field.ident.as_ref().map_or(index.to_string(), ToString::to_string);
                    part(format!(".{name}"), exposure(&field.vis, &field.attrs));
                }
            }
            Item::Trait(it) => {
                for item in &it.items {
                    let TraitItem::Fn(function) = item else { continue };
                    part(function.sig.ident.to_string(), marked_exposure(&function.attrs));
                }
            }
            _ => {}
        }
    }

    fn read_impl(&mut self, module: &str, block: &ItemImpl) {
        let syn::Type::Path(owner) = &*block.self_ty else { return };
        let path: Vec<_> = owner.path.segments.iter().map(|part| part.ident.to_string()).collect();
        let Some(owner) = self.resolve(module, &path, &[]).pop() else { return };
        for item in &block.items {
            let (name, own) = match item {
                ImplItem::Const(it) => (&it.ident, exposure(&it.vis, &it.attrs)),
                ImplItem::Fn(it) => (&it.sig.ident, exposure(&it.vis, &it.attrs)),
                _ => continue,
            };
            self.define(&owner.path, name, own.min(marked_exposure(&block.attrs)), ItemKind::Value);
        }
    }

    /// The names in a scope that other crates can use.
    pub(super) fn exports(&self, scope: &str) -> Vec<NamedItem> {
        self.find(scope, &|it| it.exposure > Exposure::Private, &[])
    }

    /// The items behind the wanted declarations. `open` has the `use` lines that are being
    /// followed, because one such as `use run::run` would otherwise lead to itself.
    fn find(
        &self,
        scope: &str,
        wanted: &dyn Fn(&Declaration) -> bool,
        open: &[&Declaration],
    ) -> Vec<NamedItem> {
        let mut found = Vec::new();
        for declaration in self.scopes.get(scope).into_iter().flatten().filter(|it| wanted(it)) {
            let Declaration { name, exposure, origin } = declaration;
            let named =
                |definition| NamedItem { name: name.clone(), exposure: *exposure, definition };
            match origin {
                Origin::Defined(kind) => found.push(named(Definition::new(scope, name, *kind))),
                Origin::Imported(_) if open.iter().any(|it| std::ptr::eq(*it, declaration)) => {}
                Origin::Imported(path) => {
                    let open = [open, &[declaration]].concat();
                    for target in self.resolve(scope, path, &open) {
                        if name == "*" {
                            let all = self.find(&target.path, wanted, &open).into_iter();
                            found.extend(all.map(|it| NamedItem {
                                exposure: it.exposure.min(*exposure),
                                ..it
                            }));
                        } else {
                            let exposure = self.own_exposure(&target).min(*exposure);
                            found.push(NamedItem { exposure, ..named(target) });
                        }
                    }
                }
            }
        }
        found
    }

    /// The exposure that an item has where it is defined. No `use` line raises it.
    fn own_exposure(&self, item: &Definition) -> Exposure {
        let (scope, name) = item.path.rsplit_once("::").unwrap_or((CRATES, &item.path));
        let mut named = self.scopes.get(scope).into_iter().flatten().filter(|it| it.name == name);
        let own = named.find(|it| matches!(it.origin, Origin::Defined(kind) if kind == item.kind));
        own.map_or(Exposure::Public, |it| it.exposure)
    }

    /// The items that a path means in a module: a function and a module may share a name. Names
    /// from macros and dependencies are taken for types.
    fn resolve(&self, module: &str, path: &[String], open: &[&Declaration]) -> Vec<Definition> {
        let as_module = |path: &str| vec![Definition::new(CRATES, path, ItemKind::Module)];
        let mut found = as_module(module);
        for (index, name) in path.iter().enumerate() {
            let scope = found.swap_remove(0).path;
            let look_in = |scope: &str| -> Vec<Definition> {
                let items = self.find(scope, &|it| it.name == *name || it.name == "*", open);
                let items = items.into_iter().map(|it| it.definition);
                items.filter(|it| it.is_scope() || index + 1 == path.len()).collect()
            };
            found = match name.as_str() {
                CRATES => as_module(CRATES),
                "crate" => as_module(crate_of(module)),
                "self" => as_module(module),
                "super" => as_module(scope.rsplit_once("::").expect("a module above").0),
                _ => look_in(&scope),
            };
            if found.is_empty() && index == 0 {
                found = look_in(CRATES);
            }
            if found.is_empty() {
                found.push(Definition::new(&scope, name, ItemKind::Type));
            }
        }
        found
    }
}

pub(super) fn crate_of(path: &str) -> &str {
    path.split_once("::").map_or(path, |(first, _)| first)
}
