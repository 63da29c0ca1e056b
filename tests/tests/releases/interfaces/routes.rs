//! `routes.txt`: server, method and path of each route. A variable part of a path is `{}`.

use super::source_tree::{SourceFile, SourceTree, segments, split_path};
use super::{assert_source_keeps, pattern};
use crate::release::root;
use std::collections::{BTreeMap, BTreeSet};
use syn::visit::{self, Visit};
use syn::{Expr, ExprLit, ItemFn, Lit};

/// Servers that have all routes in a folder of this name.
const FOLDERS: [(&str, &str); 3] =
    [("arbiter", "quota-arbiter"), ("edge", "edge"), ("sandbox", "sandbox")];
const METHODS: [&str; 7] = ["get", "head", "post", "put", "patch", "delete", "options"];

/// Routes with their handlers. A closure is `None`.
type Handlers<'a> = BTreeMap<String, Option<(&'a SourceFile, &'a ItemFn)>>;

/// Collects the calls of `Router::route`, and follows those of `Router::merge`.
struct RouteCollector<'a, 'b> {
    tree: &'a SourceTree,
    file: &'a SourceFile,
    found: &'b mut Handlers<'a>,
}

impl<'a> RouteCollector<'a, '_> {
    fn function(&self, name: &Expr) -> Option<(&'a SourceFile, &'a ItemFn)> {
        let Expr::Path(name) = name else { return None };
        self.tree.function(self.file, &segments(&name.path))
    }

    /// Adds the methods of a chain like `get(show).post(change)`, also through `merge`.
    fn add_methods(&mut self, path: &str, chain: &Expr) {
        let (method, arguments) = match chain {
            Expr::MethodCall(call) => {
                self.add_methods(path, &call.receiver);
                (call.method.to_string(), &call.args)
            }
            Expr::Call(call) => {
                let Expr::Path(name) = &*call.func else { return };
                (segments(&name.path).pop().unwrap_or_default(), &call.args)
            }
            _ => return,
        };
        if method == "merge" {
            self.add_methods(path, &arguments[0]);
        } else if METHODS.contains(&method.as_str()) {
            let handler = self.function(&arguments[0]);
            let is_named = matches!(arguments[0], Expr::Path(_));
            assert!(handler.is_some() || !is_named, "the handler of {path} was not found");
            self.found.insert(format!("{} {path}", method.to_uppercase()), handler);
        }
    }
}

impl Visit<'_> for RouteCollector<'_, '_> {
    fn visit_expr_method_call(&mut self, call: &syn::ExprMethodCall) {
        match call.args.first() {
            Some(Expr::Lit(ExprLit { lit: Lit::Str(path), .. })) if call.method == "route" => {
                self.add_methods(&path.value(), &call.args[call.args.len() - 1]);
            }
            Some(Expr::Call(merged)) if call.method == "merge" => {
                if let Some((file, router)) = self.function(&merged.func) {
                    RouteCollector { tree: self.tree, file, found: self.found }
                        .visit_item_fn(router);
                }
            }
            _ => {}
        }
        visit::visit_expr_method_call(self, call);
    }
}

/// The routes of the node's port that the function `router` builds.
fn of_node_port<'a>(tree: &'a SourceTree, router: &str) -> Handlers<'a> {
    let from = tree.file_with("region-node", "fn admin_router(");
    let (file, function) = tree.function(from, &split_path(router)).expect(router);
    let mut found = Handlers::new();
    RouteCollector { tree, file, found: &mut found }.visit_item_fn(function);
    found
}

fn of_folder<'a>(tree: &'a SourceTree, folder: &str) -> Handlers<'a> {
    let mut found = Handlers::new();
    for file in tree.files.iter().filter(|it| it.is_in(folder) && it.text.contains(".route(")) {
        let mut collector = RouteCollector { tree, file, found: &mut found };
        file.items().iter().for_each(|item| collector.visit_item(item));
    }
    found
}

/// The routes of all servers, such as `node GET /v1/concerts/{}`.
pub(super) fn handlers(tree: &SourceTree) -> Handlers<'_> {
    let [public, admin, mut peer] =
        ["router", "admin_router", "peer_router"].map(|router| of_node_port(tree, router));
    peer.retain(|route, _| !public.contains_key(route));
    let node = [("node", public), ("node-admin", admin), ("node-peer", peer)];
    let others = FOLDERS.map(|(server, folder)| (server, of_folder(tree, folder)));

    let variable = pattern(r"\{[^}]*\}");
    let mut all = Handlers::new();
    for (server, routes) in node.into_iter().chain(others) {
        assert!(!routes.is_empty(), "{} found no routes of {server}", file!());
        for (route, handler) in routes {
            all.insert(format!("{server} {}", variable.replace_all(&route, "{}")), handler);
        }
    }
    all
}

pub(super) fn entries(tree: &SourceTree) -> BTreeSet<String> {
    handlers(tree).into_keys().collect()
}

/// The tests that read these lists call each of their routes with every role.
#[test]
fn every_route_for_operators_is_in_a_list_of_roles() {
    let routes = entries(&SourceTree::read(&root()));
    let only_for_servers = pattern(
        r" /(raft|console-relay|v1/regions/\{\}/(register|sync|vitals|office|calls.*|free-.*))$",
    );
    for (server, file) in [
        ("node-admin ", "tests/tests/region/route_roles.txt"),
        ("arbiter ", "quota-arbiter/tests/arbiter/route_roles.txt"),
    ] {
        let list = std::fs::read_to_string(root().join(file)).expect(file);
        let is_listed =
            |route: &str| list.lines().any(|it| it.split(' ').take(2).eq(route.split(' ')));
        let of_server = routes.iter().filter_map(|route| route.strip_prefix(server));
        let missing: Vec<_> =
            of_server.filter(|it| !is_listed(it) && !only_for_servers.is_match(it)).collect();
        assert!(missing.is_empty(), "add {missing:?} to {file}, with the roles that may use them");
    }
}

#[test]
fn released_routes_exist() {
    assert_source_keeps("routes", entries, "Keep serving these routes beside any new ones.");
}
