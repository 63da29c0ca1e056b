//! Rules for the parts of a definition that a promoter adds: description, address and picture, the
//! terms of returns and transfers, and how prices and codes combine with a draw or a gate.

use super::ConcertDefinition;
use super::definition_checks::check_line;
use crate::body::InvalidField;
use crate::limits;

impl ConcertDefinition {
    /// Whether it has a field of format 5.
    pub fn uses_catalogue(&self) -> bool {
        let has_text = !(self.description.is_empty() && self.address.is_empty());
        has_text
            || self.picture_url.is_some()
            || self.public_opens_at.is_some()
            || !self.codes.is_empty()
            || self.field_about_selling().is_some()
    }

    /// The first field of format 5 that makes sense only if tickets are sold.
    fn field_about_selling(&self) -> Option<String> {
        let of_concert = [
            ("vat_rate", self.vat_rate.is_some()),
            ("transferable", self.transferable),
            ("refundable_until", self.refundable_until.is_some()),
            ("refundable_if_wanted", self.refundable_if_wanted),
        ];
        first_used(of_concert).map(str::to_owned).or_else(|| {
            self.tiers.iter().enumerate().find_map(|(index, tier)| {
                let (has_prices, has_fee) = (!tier.prices.is_empty(), tier.fee.is_some());
                let of_tier = [("prices", has_prices), ("fee", has_fee), ("hidden", tier.hidden)];
                first_used(of_tier).map(|name| format!("tiers[{index}].{name}"))
            })
        })
    }

    pub(super) fn check_catalogue(&self) -> Result<(), InvalidField> {
        check_description(&self.description)?;
        check_line("address", &self.address)?;
        self.picture_url.as_deref().map(check_picture_url).transpose()?;
        self.check_combinations()?;
        self.check_codes()?;
        self.check_returns()
    }

    fn check_combinations(&self) -> Result<(), InvalidField> {
        if let Some(field) = self.gate.as_ref().and_then(|_| self.field_about_selling()) {
            return Err(InvalidField::new(field, "a gate sells nothing"));
        }
        let saves_cards = self.draw.as_ref().is_some_and(|draw| draw.save_card);
        match self.tiers.iter().position(|tier| !tier.prices.is_empty()) {
            Some(index) if saves_cards => Err(InvalidField::new(
                format!("tiers[{index}].prices"),
                "a saved card is charged before the buyer could choose: use one tier per price",
            )),
            _ => Ok(()),
        }
    }

    fn check_returns(&self) -> Result<(), InvalidField> {
        let (field, message) = if self.transferable && self.max_per_identity.is_some() {
            ("transferable", "tickets that are bound to an identity cannot be transferred")
        } else if self.refundable_until.is_some() && !self.refundable {
            ("refundable_until", "needs refundable")
        } else if self.refundable_if_wanted && !self.refundable {
            ("refundable_if_wanted", "needs refundable")
        } else {
            return Ok(());
        };
        Err(InvalidField::new(field, message))
    }

    /// Size of the texts, categories and codes of format 5.
    pub(super) fn catalogue_size_bytes(&self) -> usize {
        let categories = self.tiers.iter().flat_map(|tier| &tier.prices).map(json_size_bytes);
        let codes = self.codes.iter().map(json_size_bytes);
        let picture = self.picture_url.as_ref().map_or(0, String::len);
        categories.chain(codes).sum::<usize>()
            + self.description.len()
            + self.address.len()
            + picture
    }
}

fn first_used<const N: usize>(fields: [(&str, bool); N]) -> Option<&str> {
    fields.into_iter().find_map(|(name, is_used)| is_used.then_some(name))
}

fn json_size_bytes(value: &impl serde::Serialize) -> usize {
    serde_json::to_vec(value).map_or(0, |json| json.len())
}

fn check_description(text: &str) -> Result<(), InvalidField> {
    let most = limits::DESCRIPTION_MAX_BYTES;
    let message = if text.len() > most {
        format!("has {} bytes, and may have {most}", text.len())
    } else if text.contains(|letter: char| letter.is_control() && !"\n\r\t".contains(letter)) {
        "must not contain control characters".to_owned()
    } else {
        return Ok(());
    };
    Err(InvalidField::new("description", message))
}

fn check_picture_url(address: &str) -> Result<(), InvalidField> {
    if super::gate::is_web_address(address) {
        return Ok(());
    }
    let message = format!(
        "must be an address like https://pictures.example/stage.jpg, without user or password, of \
         at most {} bytes",
        limits::SHOP_URL_MAX_BYTES
    );
    Err(InvalidField::new("picture_url", message))
}
