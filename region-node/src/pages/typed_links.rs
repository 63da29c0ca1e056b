//! Links to pages as people type them from a poster, or copy them from a sentence.

use http::Uri;
use percent_encoding::{CONTROLS, percent_decode_str, utf8_percent_encode};

/// The address that was meant, if it differs: without what follows its last letter or digit, and
/// in lower case except for a reservation id.
pub(crate) fn correct_link(uri: &Uri) -> Option<String> {
    let is_of_name = |c: char| c.is_ascii_alphanumeric() || matches!(c, '-' | '_');
    let typed = percent_decode_str(uri.path()).decode_utf8().ok()?;
    let typed = typed.trim_end_matches(|c| !is_of_name(c)).trim_start_matches('/');
    let (page, name) = typed.split_once('/').unwrap_or((typed, ""));
    if !name.chars().all(is_of_name) {
        return None;
    }

    let page = page.to_ascii_lowercase();
    let path = match (page.as_str(), name) {
        ("" | "concerts", "") => "/".to_owned(),
        ("door" | "find" | "me", "") => format!("/{page}"),
        (_, "") => return None,
        ("concerts" | "tickets", _) => format!("/{page}/{}", name.to_ascii_lowercase()),
        ("r", _) => format!("/r/{name}"),
        _ => return None,
    };
    (path != uri.path()).then(|| match uri.query() {
        Some(query) => format!("{path}?{}", utf8_percent_encode(query, CONTROLS)),
        None => path,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    #[test]
    fn case_and_punctuation_do_not_change_the_page() {
        for (typed, meant) in [
            ("/Concerts/DEMO/?lang=en", Some("/concerts/demo?lang=en")),
            ("/concerts/demo).", Some("/concerts/demo")),
            ("//concerts/demo%E3%80%82%20", Some("/concerts/demo")),
            ("/Door?from=Köln", Some("/door?from=K%C3%B6ln")),
            ("/Door/", Some("/door")),
            ("/concerts/", Some("/")),
            ("/r/aB_-%3E", Some("/r/aB_-")),
            ("/concerts/demo", None),
            ("//example.org/", None),
            ("/r/a%0D%0Ab", None),
        ] {
            let correct = |link: &str| correct_link(&link.parse().unwrap());
            assert_eq!(correct(typed).as_deref(), meant, "{typed}");
            assert_eq!(meant.and_then(correct), None, "a second redirect");
        }
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..Default::default() })]

        #[test]
        fn a_corrected_link_stays_on_this_site_and_is_final(
            typed in "/{1,2}(R|Concerts|door|x[.]org)?/?([aB_.)/]|%20|%5C|%0A){0,5}",
        ) {
            if let Some(meant) = correct_link(&typed.parse().unwrap()) {
                prop_assert!(meant.starts_with('/') && !meant.starts_with("//"));
                prop_assert!(!meant.contains(['\\', '\n', '.']));
                prop_assert_eq!(correct_link(&meant.parse().unwrap()), None);
            }
        }
    }
}
