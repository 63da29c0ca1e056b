//! An entry of `seller.picture_hosts`.

use serde::Deserialize;
use url::Url;

/// A host such as `pictures.example`, which means HTTPS, or an origin such as
/// `http://127.0.0.1:8000`.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(try_from = "String")]
pub struct PictureHost(String);

impl PictureHost {
    /// Scheme, host and port, as a content security policy names them.
    pub(crate) fn origin(&self) -> &str {
        &self.0
    }

    pub(super) fn serves(&self, picture: &Url) -> bool {
        picture.origin().ascii_serialization() == self.0
    }
}

impl TryFrom<String> for PictureHost {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        let scheme = if text.contains("://") { "" } else { "https://" };
        match Url::parse(&format!("{scheme}{text}")).ok().filter(is_plain_origin) {
            Some(url) => Ok(Self(url.origin().ascii_serialization())),
            None => Err(format!(
                "{text:?} is no host such as pictures.example: leave out paths and wildcards"
            )),
        }
    }
}

/// The host of a URL may contain `;`, `'` and `*`, which have a meaning in a policy.
fn is_plain_origin(url: &Url) -> bool {
    let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || b"-.".contains(&byte);
    matches!(url.scheme(), "http" | "https")
        && url.host_str().is_some_and(|host| host.bytes().all(is_plain))
        && url.as_str().strip_suffix('/') == Some(url.origin().ascii_serialization().as_str())
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    fn parse(text: &str) -> Option<PictureHost> {
        text.to_owned().try_into().ok()
    }

    #[test]
    fn a_host_means_https_and_only_that_host() {
        let host = parse("Pictures.example").unwrap();
        for (picture, is_served) in [
            ("https://pictures.example:443/a.jpg?w=1", true),
            ("http://pictures.example/a.jpg", false),
            ("https://pictures.example:8443/a.jpg", false),
            ("https://more.pictures.example/a.jpg", false),
            ("https://pictures.example.other.example/a.jpg", false),
        ] {
            assert_eq!(host.serves(&picture.parse().unwrap()), is_served, "{picture}");
        }
        assert_eq!(parse("http://127.0.0.1:8000/").unwrap().origin(), "http://127.0.0.1:8000");
        for bad in ["", "*", "*.a.example", "a.example/b", "a;b", "u@a.example", "ftp://a", "a b"] {
            assert_eq!(parse(bad), None, "{bad}");
        }
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..Default::default() })]

        #[test]
        fn an_accepted_host_is_one_source_of_a_policy(text in "[a-cä.:/;,'* 0-9\t-]{0,8}") {
            if let Some(host) = parse(&text) {
                let is_plain = |c: char| c.is_ascii_alphanumeric() || "-.:/".contains(c);
                prop_assert!(host.origin().chars().all(is_plain), "{:?}", host);
            }
        }
    }
}
