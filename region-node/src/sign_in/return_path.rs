//! The page that follows a sign-in. Anybody can put it into a link, so it must be one of ours.

/// First parts of the paths of pages to which a sign-in returns.
const PAGES: [&str; 6] = ["", "concerts", "draws", "me", "r", "tickets"];

/// Whether a browser reads this text as the path of one of these pages, with an optional query.
pub(super) fn is_own_page(link: &str) -> bool {
    let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || b"/?&=-_.%+".contains(&byte);
    let path = link.split('?').next().unwrap_or_default();
    let first_part = path.strip_prefix('/').and_then(|rest| rest.split('/').next());
    link.bytes().all(is_plain)
        && !["//", "/.", "%"].iter().any(|text| path.contains(text))
        && first_part.is_some_and(|part| PAGES.contains(&part))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_paths_of_our_pages_are_accepted() {
        for link in ["/", "/?lang=en", "/me", "/concerts/demo/join?first=A_1&quantity=2"] {
            assert!(is_own_page(link), "{link}");
        }
        for link in [
            "",
            "me",
            "https://other.example/me",
            "//other.example",
            "/\\other.example",
            "/\t/other.example",
            "/me/../sign-out",
            "/me/%2e%2e//other.example",
            "/me\r\nset-cookie: a=b",
            "/sign-in",
            "/v1/me",
        ] {
            assert!(!is_own_page(link), "{link:?}");
        }
    }
}
