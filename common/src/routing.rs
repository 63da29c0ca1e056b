//! Like the functions of `axum::routing`, but a router sees one type for all handlers.
//!
//! axum's wrappers are compiled again for each type of handler, and for each wrapper the compiler
//! proves again that the handler's future is `Send`. Combine methods as `get(a).merge(post(b))`,
//! because `.post(b)` is axum's.

use axum::extract::Request;
use axum::handler::Handler;
use axum::response::Response;
use axum::routing::MethodRouter;
use std::pin::Pin;
use std::sync::Arc;

type ResponseFuture = Pin<Box<dyn Future<Output = Response> + Send>>;

#[derive(Clone)]
struct ErasedHandler<S>(Arc<dyn Fn(Request, S) -> ResponseFuture + Send + Sync>);

impl<S: Clone + 'static> Handler<(), S> for ErasedHandler<S> {
    type Future = ResponseFuture;

    fn call(self, request: Request, state: S) -> ResponseFuture {
        (self.0)(request, state)
    }
}

macro_rules! method_routers {
    ($($method:ident),*) => {$(
        /// Routes the requests of this method to a handler.
        pub fn $method<T, S: Clone + Send + Sync + 'static>(
            handler: impl Handler<T, S, Future = ResponseFuture>,
        ) -> MethodRouter<S> {
            let call = move |request, state| handler.clone().call(request, state);
            axum::routing::$method(ErasedHandler(Arc::new(call)))
        }
    )*};
}

method_routers!(any, delete, get, post, put);
