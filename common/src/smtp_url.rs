//! The address of a mail server in the form that lettre accepts.

use reqwest::Url;

/// Keeps only the first parameter `tls`. lettre refuses a fragment and all other parameters, such
/// as `mails_per_s`, which a configuration may have.
pub fn for_lettre(configured: &Url) -> Url {
    let mut url = configured.clone();
    url.set_fragment(None);
    url.set_query(None);
    if let Some((name, value)) = configured.query_pairs().find(|(name, _)| name == "tls") {
        url.query_pairs_mut().append_pair(&name, &value);
    }
    url
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_first_choice_of_tls_is_kept() {
        for (configured, kept) in [
            ("", ""),
            ("?mails_per_s=14", ""),
            ("?mails_per_s=14&tls=required&x#y", "?tls=required"),
            ("?tls=required&tls=opportunistic", "?tls=required"),
        ] {
            let server = "smtp://shop%40example.org@smtp.example:2525/hello.example";
            let url = for_lettre(&format!("{server}{configured}").parse().unwrap());
            assert_eq!(url.as_str(), format!("{server}{kept}"));
        }
    }
}
