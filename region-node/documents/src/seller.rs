//! The seller of an installation, as pages, mails, tickets and invoices name it.

use crate::texts::{HtmlText, PageLanguage, isolate};

/// Who sells the tickets. Each text is one line, and none is empty.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Seller {
    /// Name of the business.
    pub name: Option<String>,
    /// Postal address.
    pub address: Option<String>,
    /// VAT identification number.
    pub vat_id: Option<String>,
    /// How buyers reach the seller, such as an e-mail address or a phone number.
    pub contact: Option<String>,
    /// Code of the country in ISO 3166-1, such as `DE`.
    pub country: Option<String>,
    /// Whether invoices also exist as XML.
    pub e_invoices: bool,
    /// Whether buyers pay with test cards.
    pub is_test: bool,
}

impl Seller {
    fn lines(&self) -> impl Iterator<Item = String> {
        [&self.name, &self.address, &self.contact].into_iter().flatten().map(|line| isolate(line))
    }

    /// The title of a ticket or the subject of a mail, which says if it is a test.
    pub(crate) fn mark_test(&self, language: &PageLanguage, title: &str) -> String {
        match self.is_test {
            true => format!("[{}] {title}", language.say("seller-test").to_plain_text()),
            false => title.to_owned(),
        }
    }

    /// What a test means for the buyer.
    pub(crate) fn explain_test(&self, language: &PageLanguage) -> Option<String> {
        self.is_test.then(|| language.say("seller-test-why").to_plain_text())
    }

    /// Name, address and contact in one line, for pages and tickets. `None` without all three.
    pub fn sold_by(&self, language: &PageLanguage) -> Option<HtmlText> {
        let seller = self.lines().reduce(|left, right| format!("{left} · {right}"))?;
        Some(language.fill("seller-sold-by", [("seller", HtmlText::escape(&seller).into())]))
    }

    /// Adds name, address and contact to the text of a mail, below the line by which mail programs
    /// recognise a signature (RFC 3676, 4.3).
    pub fn sign(&self, text: String) -> String {
        match self.lines().reduce(|above, below| format!("{above}\n{below}")) {
            Some(signature) => format!("{}\n\n-- \n{signature}\n", text.trim_end()),
            None => text,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_given_facts_are_named_and_markup_stays_text() {
        let (language, mail) = (&PageLanguage::all()[0], || "Your tickets\n".to_owned());
        assert_eq!(Seller::default().sold_by(language), None);
        assert_eq!(Seller::default().sign(mail()), mail());

        let seller = Seller {
            name: Some("<b>Tide</b> & \"Co\"".into()),
            contact: Some("help@tickets.example".into()),
            ..Seller::default()
        };
        assert_eq!(
            seller.sold_by(language).unwrap().to_string(),
            "Seller: &lt;b&gt;Tide&lt;/b&gt; &amp; &quot;Co&quot; · help@tickets.example"
        );
        assert_eq!(
            seller.sign(mail()),
            "Your tickets\n\n-- \n<b>Tide</b> & \"Co\"\nhelp@tickets.example\n"
        );
    }
}
