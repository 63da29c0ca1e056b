//! A region with concerts to visit, and the mails that it sends.

use harness::{TestRegion, TestRegionSpec};
use serde_json::{Value, json};
use tests::start_mail_viewer;

/// A shop with one region.
pub(crate) struct TestShop {
    pub(crate) region: TestRegion,
    /// Address of the page that lists the mails to buyers.
    pub(crate) mails: String,
}

impl TestShop {
    pub(crate) async fn open() -> Self {
        Self::with_sections("").await
    }

    /// Like [`Self::open`], with further sections of the node's configuration.
    pub(crate) async fn with_sections(sections: &str) -> Self {
        let (smtp_url, mails) = start_mail_viewer().await;
        let from = "Boxoffice <tickets@tickets.example>";
        let extra_config = format!("\n[mail]\nsmtp_url = \"{smtp_url}\"\nfrom = \"{from}\"\n");
        let extra_config = extra_config + sections;
        let spec = TestRegionSpec { extra_config, ..TestRegionSpec::default() };
        Self { region: TestRegion::start(spec).await.unwrap(), mails }
    }

    /// Address of a page.
    pub(crate) fn address(&self, path: &str) -> String {
        format!("http://{}{path}", self.region.public())
    }

    /// Ends the time to pay of all tickets on hold.
    pub(crate) async fn end_holds(&self) {
        let database = self.region.sql().await.unwrap();
        let end = "UPDATE reservation SET hold_expires_at = now() - interval '1 s'";
        database.batch_execute(end).await.unwrap();
    }

    /// Puts a concert on sale, see [`concert_definition`].
    pub(crate) async fn announce(&self, name: &str, title: &str, more: Value) {
        self.region.create_concert(name, concert_definition(title, more)).await.unwrap();
    }
}

/// A title with a word that is wider than a phone.
pub(crate) const LONG_TITLE: &str = "Donaudampfschifffahrtsgesellschaftskapitänsjubiläumskonzert";

/// A concert with front seats and standing places. `more` changes its definition.
pub(crate) fn concert_definition(title: &str, more: Value) -> Value {
    let price = |cents: u32| json!({ "amount": cents, "currency": "EUR" });
    let mut concert = json!({
        "title": title,
        "venue": "Tidal Hall, Rotterdam",
        "starts_at": "2047-06-12T18:00:00Z",
        "tiers": [
            { "tier": "front", "title": "Front seats", "price": price(12_000),
              "total": 10 },
            { "tier": "standing", "title": "Standing", "price": price(6_800), "total": 100 },
        ],
    });
    let (Value::Object(fields), Value::Object(more)) = (&mut concert, more) else { unreachable!() };
    fields.extend(more);
    concert
}
