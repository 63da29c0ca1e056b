//! Rules for the parts of a definition that a promoter adds: description, address and picture, the
//! terms of returns and transfers, and how prices and codes combine with a draw or a gate.

use super::ConcertDefinition;
use super::definition_checks::check_line;
use super::setting::{CATALOGUE_FORMAT, CONCERT_SETTINGS, ConcertSetting, SettingKind};
use crate::body::InvalidField;
use crate::limits;
use crate::units::Timestamp;

impl ConcertDefinition {
    /// Whether it has a catalogue setting, codes, or a tier with prices, a fee or `hidden`.
    pub fn uses_catalogue(&self) -> bool {
        self.first_used_setting(|it| it.format == CATALOGUE_FORMAT).is_some()
            || !self.codes.is_empty()
            || self.catalogue_field_of_tier().is_some()
    }

    fn first_used_setting(&self, is_meant: fn(&ConcertSetting) -> bool) -> Option<&'static str> {
        CONCERT_SETTINGS.iter().find(|it| is_meant(it) && it.is_used(self)).map(|it| it.name)
    }

    /// The first field that makes sense only if tickets are sold.
    fn field_about_selling(&self) -> Option<String> {
        let of_concert = self.first_used_setting(|it| it.needs_tickets);
        of_concert.map(str::to_owned).or_else(|| self.catalogue_field_of_tier())
    }

    fn catalogue_field_of_tier(&self) -> Option<String> {
        self.tiers.iter().enumerate().find_map(|(index, tier)| {
            let (has_prices, has_fee) = (!tier.prices.is_empty(), tier.fee.is_some());
            let of_tier = [("prices", has_prices), ("fee", has_fee), ("hidden", tier.hidden)];
            first_used(of_tier).map(|name| format!("tiers[{index}].{name}"))
        })
    }

    pub(super) fn check_catalogue(&self) -> Result<(), InvalidField> {
        check_paragraphs("description", &self.description)?;
        check_line("address", &self.address)?;
        self.picture_url.as_deref().map(|it| check_web_address("picture_url", it)).transpose()?;
        self.check_combinations()?;
        self.check_personal_codes()?;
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
        } else if !self.refundable
            && let Some(term) = self.first_used_setting(|it| it.needs_returns)
        {
            (term, "needs refundable")
        } else {
            return Ok(());
        };
        Err(InvalidField::new(field, message))
    }

    /// Refuses late codes and names once tickets may have been sold without them.
    pub fn check_ticket_change(
        &self,
        before: Option<&Self>,
        now: Timestamp,
    ) -> Result<(), InvalidField> {
        let opened = before.filter(|it| !it.draft && it.joins_open_at() <= now);
        let Some(before) = opened else { return Ok(()) };
        let added = first_used([
            ("codes_before_ms", self.codes_before_ms.is_some() && before.codes_before_ms.is_none()),
            ("named", self.named && !before.named),
        ]);
        let message = "cannot be added once the sale or the entry has opened";
        added.map_or(Ok(()), |field| Err(InvalidField::new(field, message)))
    }

    /// Size of the texts, categories and codes from format 5 on.
    pub(super) fn catalogue_size_bytes(&self) -> usize {
        let of_tiers = self.tiers.iter().flat_map(|tier| &tier.prices);
        let of_passes = self.passes.iter().flat_map(|pass| &pass.prices);
        let categories = of_tiers.chain(of_passes).map(json_size_bytes);
        let codes = self.codes.iter().map(json_size_bytes);
        let series = self.personal_codes.iter().map(|it| json_size_bytes(&(&it.name, &it.tiers)));
        let texts = ConcertSetting::kept()
            .filter(|it| {
                matches!(it.kind, SettingKind::Line | SettingKind::Text | SettingKind::Url)
            })
            .map(|it| it.value(self).as_str().map_or(0, str::len));
        let translations = self.translations.0.iter().map(|it| json_size_bytes(&it));
        categories.chain(codes).chain(series).chain(texts).chain(translations).sum()
    }
}

fn first_used<const N: usize>(fields: [(&str, bool); N]) -> Option<&str> {
    fields.into_iter().find_map(|(name, is_used)| is_used.then_some(name))
}

fn json_size_bytes(value: &impl serde::Serialize) -> usize {
    serde_json::to_vec(value).map_or(0, |json| json.len())
}

pub(super) fn check_paragraphs(field: &str, text: &str) -> Result<(), InvalidField> {
    let most = limits::DESCRIPTION_MAX_BYTES;
    let message = if text.len() > most {
        format!("has {} bytes, and may have {most}", text.len())
    } else if text.contains(|letter: char| letter.is_control() && !"\n\r\t".contains(letter)) {
        "must not contain control characters".to_owned()
    } else {
        return Ok(());
    };
    Err(InvalidField::new(field, message))
}

pub(super) fn check_web_address(field: &str, address: &str) -> Result<(), InvalidField> {
    if super::gate::is_web_address(address) {
        return Ok(());
    }
    let message = format!(
        "must be an address like https://pictures.example/stage.jpg, without user or password, of \
         at most {} bytes",
        limits::SHOP_URL_MAX_BYTES
    );
    Err(InvalidField::new(field, message))
}
