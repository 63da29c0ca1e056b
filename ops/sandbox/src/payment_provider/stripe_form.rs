//! Parameters of requests in Stripe's format: form bodies, `expand` and paged lists.

use super::errors::ApiError;
use super::limits;
use indexmap::IndexMap;
use std::collections::BTreeMap;
use std::hash::{DefaultHasher, Hash, Hasher};
use url::Url;

/// Names of objects to include in a response instead of their ids.
#[derive(Debug, Clone, Default)]
pub(crate) struct Expansion(Vec<String>);

impl Expansion {
    /// Whether this field is expanded.
    pub(crate) fn names(&self, field: &str) -> bool {
        self.within(field).is_some()
    }

    /// Names to expand inside a field; `None` if the field itself is not expanded.
    pub(crate) fn within(&self, field: &str) -> Option<Self> {
        let inside = |name: &String| match name.strip_prefix(field)? {
            "" => Some(String::new()),
            rest => rest.strip_prefix('.').map(str::to_owned),
        };
        let inside: Vec<String> = self.0.iter().filter_map(inside).collect();
        (!inside.is_empty()).then_some(Self(inside))
    }
}

/// Fields of a form body or query. Each is taken once; remaining ones are an error.
pub(crate) struct StripeForm(BTreeMap<String, String>);

impl StripeForm {
    /// Parses a form body or a query. Elements `name[]` are numbered, as in `name[0]`.
    pub(crate) fn parse(text: &[u8]) -> Result<Self, ApiError> {
        let pairs: Vec<(String, String)> = serde_urlencoded::from_bytes(text)
            .map_err(|_| ApiError::invalid("body", "The form cannot be read."))?;
        let numbered = pairs.into_iter().enumerate().map(|(number, (name, value))| {
            match name.strip_suffix("[]") {
                Some(list) => (format!("{list}[{number}]"), value),
                None => (name, value),
            }
        });
        Ok(Self(numbered.collect()))
    }

    /// Hash of operation and fields, stored with the idempotency key.
    pub(crate) fn fingerprint(&self, operation: &str) -> u64 {
        // `DefaultHasher` has fixed keys, so the hash is the same after a restart.
        let mut hasher = DefaultHasher::new();
        (operation, &self.0).hash(&mut hasher);
        hasher.finish()
    }

    /// Whether a field is left whose name begins like this.
    pub(crate) fn has(&self, name: &str) -> bool {
        self.0.keys().any(|field| field.starts_with(name))
    }

    /// Takes an optional field.
    pub(crate) fn take(&mut self, name: &str) -> Option<String> {
        self.0.remove(name)
    }

    /// Takes a required field.
    pub(crate) fn need(&mut self, name: &'static str) -> Result<String, ApiError> {
        self.take(name).ok_or_else(|| ApiError::invalid(name, "Missing required param."))
    }

    /// Takes an optional integer.
    pub(crate) fn number(&mut self, name: &'static str) -> Result<Option<i64>, ApiError> {
        let parse =
            |text: String| text.parse().map_err(|_| ApiError::invalid(name, "Invalid integer."));
        self.take(name).map(parse).transpose()
    }

    /// Takes a currency.
    pub(crate) fn currency(&mut self, name: &str) -> Result<String, ApiError> {
        let is_currency =
            |text: &String| text.len() == 3 && text.bytes().all(|byte| byte.is_ascii_alphabetic());
        let currency = self.take(name).filter(is_currency);
        currency.ok_or_else(|| ApiError::invalid("currency", "Invalid or missing currency."))
    }

    /// Takes an optional URL to which a browser can be sent.
    pub(crate) fn url(&mut self, name: &'static str) -> Result<Option<String>, ApiError> {
        let parse = |text: String| {
            let url = Url::parse(&text).ok().filter(|url| matches!(url.scheme(), "http" | "https"));
            url.map(String::from).ok_or_else(|| ApiError::invalid(name, "Not a valid URL"))
        };
        self.take(name).map(parse).transpose()
    }

    /// Takes all fields of the form `field[…]`.
    pub(crate) fn take_within(&mut self, field: &str) -> BTreeMap<String, String> {
        let inside = |name: &str| {
            Some(name.strip_prefix(field)?.strip_prefix('[')?.strip_suffix(']')?.to_owned())
        };
        let (mut found, mut rest) = (BTreeMap::new(), BTreeMap::new());
        for (name, value) in std::mem::take(&mut self.0) {
            match inside(&name) {
                Some(key) => found.insert(key, value),
                None => rest.insert(name, value),
            };
        }
        self.0 = rest;
        found
    }

    /// Takes the metadata in `field`, usually `metadata`.
    pub(crate) fn metadata(&mut self, field: &str) -> Result<BTreeMap<String, String>, ApiError> {
        let metadata = self.take_within(field);
        let fits = metadata.iter().all(|(key, value)| {
            key.chars().count() <= limits::METADATA_KEY_MAX
                && !key.contains(['[', ']'])
                && value.chars().count() <= limits::METADATA_VALUE_MAX
        });
        if metadata.len() > limits::METADATA_MAX || !fits {
            return Err(ApiError::invalid("metadata", "Too many keys, or a bad key or value."));
        }
        Ok(metadata)
    }

    /// Takes the names of objects to include in the response.
    pub(crate) fn expansion(&mut self) -> Expansion {
        Expansion(self.take_within("expand").into_values().collect())
    }

    /// Fails if fields remain, except for those of Stripe's API that the sandbox ignores.
    pub(crate) fn finish(mut self, ignored: &[&str]) -> Result<(), ApiError> {
        self.0.retain(|name, _| !ignored.iter().any(|prefix| name.starts_with(prefix)));
        match self.0.keys().next() {
            None => Ok(()),
            Some(name) => Err(ApiError::unknown_parameter(name)),
        }
    }
}

/// Position and size of a page of a list. Lists begin with the newest object.
#[derive(Debug)]
pub(crate) struct ListPosition {
    limit: usize,
    /// Only objects older than this one.
    starting_after: Option<String>,
    /// Only objects newer than this one.
    ending_before: Option<String>,
}

impl ListPosition {
    /// Takes `limit`, `starting_after` and `ending_before`.
    pub(crate) fn take(form: &mut StripeForm) -> Result<Self, ApiError> {
        let limit = form.number("limit")?.unwrap_or(limits::LIST_DEFAULT);
        let limit = usize::try_from(limit).unwrap_or(0);
        if !(1..=limits::LIST_MAX).contains(&limit) {
            return Err(ApiError::invalid("limit", "Must be between 1 and 100."));
        }
        let (starting_after, ending_before) =
            (form.take("starting_after"), form.take("ending_before"));
        Ok(Self { limit, starting_after, ending_before })
    }

    /// The page's objects, newest first, and whether there are more in its direction.
    pub(crate) fn page<'a, T>(
        &self,
        objects: &'a IndexMap<String, T>,
        keep: impl Fn(&T) -> bool,
    ) -> Result<(Vec<&'a T>, bool), ApiError> {
        let find =
            |id: &String| objects.get_index_of(id).ok_or_else(|| ApiError::missing("object", id));
        let end = self.starting_after.as_ref().map(find).transpose()?.unwrap_or(objects.len());
        let newer = self.ending_before.as_ref().map(find).transpose()?;
        let range = objects.values().take(end);
        let wanted = self.limit + 1;
        let mut page: Vec<&T> = match newer {
            Some(index) => {
                range.skip(index + 1).filter(|object| keep(object)).take(wanted).collect()
            }
            None => range.rev().filter(|object| keep(object)).take(wanted).collect(),
        };
        let has_more = page.len() == wanted;
        page.truncate(self.limit);
        if newer.is_some() {
            page.reverse();
        }
        Ok((page, has_more))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn expansions_apply_to_nested_objects() {
        let query = b"expand[]=payment_intent.latest_charge&expand%5B%5D=customer&expand[7]=x";
        let mut form = StripeForm::parse(query).unwrap();
        let expansion = form.expansion();
        form.finish(&[]).unwrap();
        assert!(expansion.names("customer") && !expansion.names("latest_charge"));
        assert!(expansion.within("payment_intent").unwrap().names("latest_charge"));
        assert!(expansion.within("pay").is_none());
    }

    #[test]
    fn metadata_has_stripe_s_limits() {
        let keys = |count| Vec::from_iter((0..count).map(|n| format!("m[k{n}]=v"))).join("&");
        for (body, fits) in [
            (keys(50), true),
            (keys(51), false),
            (format!("m[{}]={}", "k".repeat(40), "é".repeat(500)), true),
            (format!("m[{}]=v", "k".repeat(41)), false),
            (format!("m[k]={}", "v".repeat(501)), false),
            ("m[a][b]=v".to_owned(), false),
        ] {
            let mut form = StripeForm::parse(body.as_bytes()).unwrap();
            assert_eq!(form.metadata("m").is_ok(), fits, "{body}");
        }
    }

    #[test]
    fn pages_of_a_list_contain_every_object_once_from_the_newest() {
        let objects: IndexMap<String, u32> = (0..7).map(|n| (format!("o{n}"), n)).collect();
        let page = |query: &str| {
            let mut form = StripeForm::parse(query.as_bytes()).unwrap();
            let position = ListPosition::take(&mut form).unwrap();
            let (page, has_more) = position.page(&objects, |number| number % 2 == 0).unwrap();
            (page.into_iter().copied().collect::<Vec<_>>(), has_more)
        };
        assert_eq!(page("limit=2"), (vec![6, 4], true));
        assert_eq!(page("limit=2&starting_after=o4"), (vec![2, 0], false));
        assert_eq!(page("limit=2&ending_before=o0"), (vec![4, 2], true));
        assert_eq!(page("limit=5&ending_before=o2"), (vec![6, 4], false));
        let mut unknown = StripeForm::parse(b"starting_after=none").unwrap();
        let unknown = ListPosition::take(&mut unknown).unwrap().page(&objects, |_| true);
        assert_eq!(unknown.unwrap_err().status, 404);
    }
}
