//! The folded choice of languages at the foot of every page.

use documents::texts::{HtmlText, PageLanguage};
use std::rc::Rc;

use super::prepared_parts::PreparedParts;

thread_local! {
    /// By the own and the offered languages, for links without further parameters.
    static PLAIN_LINKS: PreparedParts<Vec<&'static str>, String> = PreparedParts::new();
}

/// HTML, which is empty in a shop with one language. `parameters` begin with `&`.
pub(super) fn language_links(own: &'static PageLanguage, parameters: Option<&str>) -> Rc<String> {
    let offered = PageLanguage::offered();
    if let Some(parameters) = parameters {
        return Rc::new(write_links(own, &offered, parameters));
    }
    let tags = [&own].into_iter().chain(&offered).map(|it| it.tag.as_str()).collect();
    PLAIN_LINKS.with(|links| links.get(tags, || write_links(own, &offered, "")))
}

fn write_links(own: &PageLanguage, offered: &[&PageLanguage], parameters: &str) -> String {
    let (parameters, mut links) = (HtmlText::escape(parameters), String::new());
    for other in offered.iter().filter(|other| other.tag != own.tag) {
        let (tag, name) = (HtmlText::escape(&other.tag), HtmlText::escape(&other.name));
        links.push_str(&format!(r#"<a href="?lang={tag}{parameters}" lang="{tag}">{name}</a> "#));
    }
    if links.is_empty() {
        return links;
    }

    let (label, name) = (own.say("language-choice"), HtmlText::escape(&own.name));
    format!(r#"<details class="languages"><summary>{label} · {name}</summary>{links}</details>"#)
}
