//! Reads the rows of the form: tiers, their price categories, and codes.

use std::str::FromStr;

use region_api::{
    Currency, Money, TierName, Timestamp, VenueZone,
    limits::{CLASS_NAME_MAX_CHARS, TIER_TOTAL_MAX},
    wire::{AccessCode, CategoryName, CodeSeries, FULL_PRICE, PriceCategory, TierDefinition},
};

use super::{
    reader::{FormReader, plain_definition, short_name},
    values::{FormRow, RowList},
};

/// Size of a name that is made from a title. The rest is room for a number.
const NAME_STEM_MAX_BYTES: usize = TierName::LEN_MAX - 4;

pub(super) const NO_PRESALE: &str = "there is no presale; enter when it opens, or remove this tick";

/// A price and the part of it that is a fee, in minor units.
#[derive(Default)]
pub(super) struct TypedPrice {
    pub(super) amount: i64,
    fee: Option<i64>,
}

impl FormReader<'_> {
    pub(super) fn read_currency(&mut self) -> Option<Currency> {
        self.require("currency", "enter a currency, such as EUR or USD");
        match self.form.base.tiers.first() {
            Some(first) if self.is_untouched("currency") => Some(first.price.currency),
            _ => self.parse("currency", Currency::parse_typed),
        }
    }

    pub(super) fn read_tiers(
        &mut self,
        currency: Option<Currency>,
        zone: Option<&VenueZone>,
    ) -> Vec<TierDefinition> {
        let mut tiers = Vec::new();
        for row in &self.form.values.rows(&RowList::tiers()) {
            let mut tier = self.read_product(row, "tier", currency, &tiers);
            tier.total = self.number(&row.field("total"), 0..=TIER_TOTAL_MAX).unwrap_or_default();
            self.read_window(row, zone, &mut tier);
            tiers.push(self.read_seats(row, tier));
        }
        tiers
    }

    /// The fields that tiers and passes share.
    pub(super) fn read_product(
        &mut self,
        row: &FormRow,
        noun: &str,
        currency: Option<Currency>,
        earlier: &[TierDefinition],
    ) -> TierDefinition {
        let form = self.form;
        let stored_title = form.stored_product(row).map(|it| it.title).unwrap_or_default();
        let currency = form.own_currency(row).or(currency);
        let TypedPrice { amount, fee } = self.read_price(row, currency);
        let currency_or_any = currency.unwrap_or(plain_definition().tiers[0].price.currency);
        let taken: Vec<_> = earlier.iter().map(|it| it.tier.to_string()).collect();
        let name = self.read_row_name(row, &form.values.product_rows(), noun, &taken);
        TierDefinition {
            title: self.line(&row.field("title"), &stored_title),
            fee,
            prices: self.read_categories(row, currency, earlier),
            hidden: form.values.is_filled(&row.field("hidden")),
            ..TierDefinition::new(name, Money { amount, currency: currency_or_any }, 0)
        }
    }

    pub(super) fn read_categories(
        &mut self,
        tier: &FormRow,
        currency: Option<Currency>,
        earlier_tiers: &[TierDefinition],
    ) -> Vec<PriceCategory> {
        let (form, mut categories) = (self.form, Vec::<PriceCategory>::new());
        let rows = form.values.rows(&RowList::categories(tier));
        let all_stored = form.stored_product(tier).map(|it| it.prices).unwrap_or_default();
        for row in &rows {
            let stored = all_stored.get(row.number);
            let needs_code = form.values.is_filled(&row.field("needs_code"));
            let mut taken: Vec<_> = categories.iter().map(|it| it.name.to_string()).collect();
            taken.push(FULL_PRICE.to_owned());
            // A code opens all categories of one name. With its own name, each has its own box.
            if needs_code && !form.values.is_filled(&row.field("name")) {
                let others = earlier_tiers.iter().flat_map(|it| &it.prices);
                taken.extend(others.filter(|it| it.needs_code).map(|it| it.name.to_string()));
            }

            let TypedPrice { amount, fee } = self.read_price(row, currency);
            categories.push(PriceCategory {
                name: self.read_row_name::<CategoryName>(row, &rows, "price", &taken),
                title: self.line(&row.field("title"), stored.map_or("", |it| &it.title)),
                amount,
                fee,
                proof: self.line(&row.field("proof"), stored.map_or("", |it| &it.proof)),
                needs_full_price: form.values.is_filled(&row.field("needs_full_price")),
                needs_code,
            });
        }
        categories
    }

    /// The typed name of a row, or else a free one that is made from its title or from `noun`.
    pub(super) fn read_row_name<Name: FromStr>(
        &mut self,
        row: &FormRow,
        all_rows: &[FormRow],
        noun: &str,
        taken: &[String],
    ) -> Name {
        let (values, field) = (&self.form.values, row.field("name"));
        let is_taken = |name: &str| taken.iter().any(|other| other == name);
        let typed = self.parse(&field, |name| match name.parse::<Name>() {
            Ok(_) if is_taken(name) => Err("is in use; choose another short name"),
            Ok(name) => Ok(name),
            Err(_) => Err("must have up to 16 letters from A to Z, digits and hyphens"),
        });
        if !values.is_filled(&field) {
            self.require(&row.field("title"), "enter the title that buyers see");
        }

        typed.unwrap_or_else(|| {
            let is_typed =
                |name: &str| all_rows.iter().any(|other| values.text(&other.field("name")) == name);
            let stem = name_stem(values.text(&row.field("title")), noun);
            let stem = if stem.is_empty() { noun } else { &stem };
            let numbered = (2..1_000).map(|number| format!("{stem}-{number}"));
            let names = std::iter::once(stem.to_owned()).chain(numbered);
            let mut free = names.filter(|name| !is_taken(name) && !is_typed(name));
            free.find_map(|name| name.parse().ok()).expect("a form has fewer rows than numbers")
        })
    }

    pub(super) fn read_price(&mut self, row: &FormRow, currency: Option<Currency>) -> TypedPrice {
        let (price_field, fee_field) = (row.field("price"), row.field("fee"));
        self.require(&price_field, "enter a price, or 0 for free tickets");
        let Some(currency) = currency else { return TypedPrice::default() };
        let parse = |text: &str| Money::parse_price(text, Some(currency));
        let price = self.parse(&price_field, parse);
        let fee = self.parse(&fee_field, parse).map(|fee| fee.amount);
        let Some(price) = price else { return TypedPrice::default() };

        self.check_alone(&price_field, |it| it.tiers[0].price = price);
        if self.mistakes.at(&price_field).is_none() {
            self.check_alone(&fee_field, |it| (it.tiers[0].price, it.tiers[0].fee) = (price, fee));
        }
        // A saved price may stay, even if it would be refused today.
        if !(self.form.is_edit() && self.is_untouched(&price_field)) {
            let mut alone = plain_definition();
            alone.tiers[0].price = price;
            self.note(&price_field, alone.check_prices(None));
        }
        TypedPrice { amount: price.amount, fee }
    }

    /// `tiers` has one tier or pass for each row of the form.
    pub(super) fn read_codes(
        &mut self,
        tiers: &[TierDefinition],
        series: &[CodeSeries],
    ) -> Vec<AccessCode> {
        let (values, mut codes) = (&self.form.values, Vec::<AccessCode>::new());
        let has_presale = values.is_filled("presale_opens_at");
        for row in values.rows(&RowList::codes()) {
            let (code, field) = (self.read_code(&row, tiers), row.field("text"));
            self.require(&field, "enter the code that buyers will type");
            self.check_alone(&field, |it| {
                let code = code.code.clone();
                it.codes = vec![AccessCode { code, presale: true, ..AccessCode::default() }];
                it.public_opens_at = Some(Timestamp::MAX);
            });
            let folded = AccessCode::fold(&code.code);
            if codes.iter().any(|other| AccessCode::fold(&other.code) == folded) {
                self.mistakes.add(&field, "is in use; case, accents and hyphens do not matter");
            }
            if !code.presale && code.tiers.is_empty() && code.prices.is_empty() {
                self.mistakes.add(&field, "opens nothing; tick what it is for");
            }
            if code.presale && !has_presale {
                self.mistakes.add(&row.field("presale"), NO_PRESALE);
            }
            codes.push(code);
        }

        if has_presale
            && !codes.iter().any(|code| code.presale)
            && !series.iter().any(|it| it.presale)
        {
            self.mistakes.add("presale_opens_at", "add a code below that opens the presale");
        }
        codes
    }

    fn read_code(&mut self, row: &FormRow, tiers: &[TierDefinition]) -> AccessCode {
        let (values, stored) = (&self.form.values, self.form.base.codes.get(row.number));
        let (mut opened_tiers, mut prices, mut closed) = (Vec::new(), Vec::new(), Vec::new());
        for (tier_row, tier) in values.product_rows().iter().zip(tiers) {
            if tier.hidden && values.is_filled(&row.opens(tier_row)) {
                opened_tiers.push(tier.tier.clone());
            }
            let category_rows = values.rows(&RowList::categories(tier_row));
            let categories = category_rows.iter().zip(&tier.prices);
            for (category_row, category) in categories.filter(|(_, it)| it.needs_code) {
                let field = row.opens(category_row);
                if !values.is_filled(&field) {
                    closed.push((field, &category.name));
                } else if !prices.contains(&category.name) {
                    prices.push(category.name.clone());
                }
            }
        }
        for (field, _) in closed.iter().filter(|(_, name)| prices.contains(name)) {
            let message = "has the short name of a ticked category; tick it too, or rename it";
            self.mistakes.add(field, message);
        }

        let text = values.text(&row.field("text"));
        let kept_text = stored.filter(|_| self.is_untouched(&row.field("text")));
        AccessCode {
            code: kept_text.map_or(text, |it| &it.code).to_owned(),
            presale: values.is_filled(&row.field("presale")),
            tiers: in_stored_order(opened_tiers, stored.map(|it| &it.tiers[..])),
            prices: in_stored_order(prices, stored.map(|it| &it.prices[..])),
            limit: self.number(&row.field("limit"), 0..=TIER_TOTAL_MAX),
            counted_in: None,
        }
    }
}

/// A class gets only its first word, because the names of its trips add two numbers.
fn name_stem(title: &str, noun: &str) -> String {
    match title.split(' ').next().filter(|_| noun == "class") {
        Some(word) => short_name(word, CLASS_NAME_MAX_CHARS - "-2".len()),
        None => short_name(title, NAME_STEM_MAX_BYTES),
    }
}

/// Boxes have no order, so the same names keep the stored one.
pub(super) fn in_stored_order<Name: Clone + PartialEq>(
    names: Vec<Name>,
    stored: Option<&[Name]>,
) -> Vec<Name> {
    let has_all = |all: &[Name], some: &[Name]| some.iter().all(|name| all.contains(name));
    match stored {
        Some(stored) if has_all(stored, &names) && has_all(&names, stored) => stored.to_vec(),
        _ => names,
    }
}
