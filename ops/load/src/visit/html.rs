//! Finds tags and their attributes in the node's pages.
//!
//! A complete parser would take more time than the node needs for the page. The templates put each
//! value in double quotes, and escape `<`, `>` and `"` in all texts.

use super::request::{BrowserRequest, RequestCause};
use std::str::FromStr;

/// A start tag with attributes.
#[derive(Clone, Copy)]
pub(super) struct HtmlTag<'a> {
    name: &'a str,
    attributes: &'a str,
}

impl<'a> HtmlTag<'a> {
    /// The value as written. It is empty for an attribute without one.
    pub(super) fn get(self, name: &str) -> Option<&'a str> {
        let mut parts = self.attributes.split('"');
        loop {
            let (names, value) = (parts.next()?, parts.next());
            for word in names.split_ascii_whitespace() {
                match word.strip_prefix(name) {
                    Some("") => return Some(""),
                    Some("=") => return value,
                    _ => {}
                }
            }
        }
    }

    pub(super) fn parse<T: FromStr>(self, name: &str) -> Option<T> {
        self.get(name)?.parse().ok()
    }

    /// The value, if it is an address on the same server.
    pub(super) fn path(self, name: &str) -> Option<String> {
        let path = self.get(name).filter(|it| it.starts_with('/') && !it.starts_with("//"))?;
        Some(path.replace("&#38;", "&").replace("&amp;", "&"))
    }
}

fn read_tags(html: &str) -> impl Iterator<Item = HtmlTag<'_>> {
    html.split('<').skip(1).filter_map(|rest| {
        let (name, attributes) = rest.split_once('>')?.0.split_once([' ', '\n'])?;
        Some(HtmlTag { name, attributes })
    })
}

/// The first tag of this name that has the attribute.
pub(super) fn find_tag<'a>(html: &'a str, name: &str, attribute: &str) -> Option<HtmlTag<'a>> {
    read_tags(html).find(|tag| tag.name == name && tag.get(attribute).is_some())
}

/// Names of the fields of a page's steppers.
pub(super) fn find_steppers(html: &str) -> impl Iterator<Item = &str> {
    let fields = read_tags(html).filter(|tag| tag.name == "input");
    fields.filter_map(|tag| tag.get("name")).filter(|name| name.starts_with("n."))
}

/// Requests for the style sheets, scripts and pictures of a page.
pub(super) fn find_assets(html: &str) -> Vec<BrowserRequest> {
    let assets = read_tags(html).filter_map(|tag| {
        let (cause, attribute) = match tag.name {
            "link" if tag.get("rel") == Some("stylesheet") => (RequestCause::Style, "href"),
            "link" if tag.get("rel") == Some("icon") => (RequestCause::Image, "href"),
            "script" => (RequestCause::Script, "src"),
            "img" => (RequestCause::Image, "src"),
            _ => return None,
        };
        Some(BrowserRequest::get(cause, tag.path(attribute)?))
    });
    assets.collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use rand::rngs::SmallRng;
    use rand::seq::SliceRandom as _;
    use rand::{RngExt as _, SeedableRng as _};

    #[test]
    fn only_files_of_the_same_server_are_assets() {
        let assets = find_assets(
            r#"<link rel="stylesheet" href="/a.css?b&#38;c"><link rel="icon" href="data:,">
            <link rel="canonical" href="/page"><script src="/a.js" defer></script>
            <img src="//other.example/a.png"><a href="/me">img src="/text"</a>"#,
        );
        let paths: Vec<&str> = assets.iter().map(|asset| asset.path.as_str()).collect();
        assert_eq!(paths, ["/a.css?b&c", "/a.js"]);
    }

    #[test]
    fn attributes_are_found_in_any_order_and_never_inside_values() {
        for seed in 0..200 {
            let rng = &mut SmallRng::seed_from_u64(seed);
            let mut names = ["a", "ab", "b", "data-a"];
            names.shuffle(rng);
            let values = [None, Some(""), Some("a b"), Some(" ab="), Some("é")];
            let attributes = names.map(|name| (name, values[rng.random_range(0..values.len())]));
            let written = attributes.map(|(name, value)| match value {
                None => String::new(),
                Some("") => format!("\n{name}"),
                Some(value) => format!(" {name}=\"{value}\""),
            });
            let html = format!("<p>a</p><p{} id>", written.concat());

            let tag = find_tag(&html, "p", "id").unwrap();
            assert_eq!(names.map(|name| (name, tag.get(name))), attributes, "{html}");
            for (end, _) in html.char_indices() {
                assert!(find_tag(&html[..end], "p", "id").is_none(), "{html}");
            }
        }
    }
}
