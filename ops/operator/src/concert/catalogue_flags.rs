//! The flags for a concert's texts, tax, prices, codes and terms of return, which `create` and
//! `change` share. A setting without a flag keeps its value.

use super::catalogue_parsers::{
    CategoryOption, Setting, TypedCategory, parse_category, parse_code, parse_count_or_none,
    parse_duration_or_none, parse_fee, parse_hidden, parse_rate_or_none, parse_seat_choice,
    parse_time_or_none, parse_url_or_none,
};
use super::pass_fields::{change_named, open_classes};
use super::pass_flags::PassFlags;
use super::series_flag::{TypedSeries, parse_series};
use super::translation_flag::{TypedTranslation, parse_translation};
use region_api::body::Checked as _;
use region_api::title::clean_paragraphs;
use region_api::wire::setting::ConcertSetting;
use region_api::wire::{
    AccessCode, ConcertDefinition, PassDefinition, PriceCategory, SeatChoice, TierDefinition,
    VatRate,
};
use region_api::{InvalidField, Money, TierName, Timestamp, TitleText, TypedTime};

/// The settings that an operator has typed.
#[derive(Debug, Clone, Default, clap::Args)]
pub(super) struct CatalogueFlags {
    #[command(flatten)]
    pub(super) products: PassFlags,
    /// Plain text of up to 2,000 bytes, with empty lines between paragraphs; "" removes it
    #[arg(long, value_name = "TEXT", allow_hyphen_values = true)]
    description: Option<String>,
    /// Address of the venue; "" removes it
    #[arg(long, value_name = "TEXT")]
    address: Option<TitleText>,
    /// Address of a picture at one of the nodes' seller.picture_hosts, or none
    #[arg(long, value_name = "URL", value_parser = parse_url_or_none)]
    picture_url: Option<Setting<String>>,
    /// Rate of the tax that all prices include, such as 19, or none. With a rate, orders get
    /// invoices
    #[arg(long, value_name = "PERCENT", value_parser = parse_rate_or_none)]
    vat_rate: Option<Setting<VatRate>>,
    /// End of the presale, before which buyers need a code: a time as for --starts, or none
    #[arg(long, value_name = "TIME", value_parser = parse_time_or_none)]
    pub(super) public_opens: Option<Setting<TypedTime>>,
    /// Let buyers give unused tickets to other people; --transferable=false ends that
    #[arg(long, num_args = 0..=1, require_equals = true, default_missing_value = "true")]
    transferable: Option<bool>,
    /// End of the returns: a time as for --starts, or none. Needs --refundable
    #[arg(long, value_name = "TIME", value_parser = parse_time_or_none)]
    pub(super) refundable_until: Option<Setting<TypedTime>>,
    /// Allow a return only while its tier is sold out or somebody waits for it. Needs --refundable
    #[arg(long, num_args = 0..=1, require_equals = true, default_missing_value = "true")]
    refundable_if_wanted: Option<bool>,
    /// Your VAT number for this concert, if it is not the nodes' seller.vat_id; "" removes it
    #[arg(long, value_name = "TEXT")]
    vat_id: Option<TitleText>,
    /// The exemption that invoices with --vat-rate 0 name; "" removes it
    #[arg(long, value_name = "TEXT")]
    vat_exemption: Option<TitleText>,
    /// Poster as a JPEG, PNG or WebP file, the SHA-256 of an uploaded one, or none
    #[arg(long, value_name = "FILE", value_parser = parse_url_or_none)]
    pub(super) picture: Option<Setting<String>>,
    /// Hide the concert and sell nothing, until `concert publish`
    #[arg(long, num_args = 0..=1, require_equals = true, default_missing_value = "true")]
    draft: Option<bool>,
    /// Hide the concert until this time, which is not after the opening; or none
    #[arg(long, value_name = "TIME", value_parser = parse_time_or_none)]
    pub(super) announce_at: Option<Setting<TypedTime>>,
    /// Sell, but leave the concert out of public lists; --unlisted=false ends that
    #[arg(long, num_args = 0..=1, require_equals = true, default_missing_value = "true")]
    unlisted: Option<bool>,
    /// Let doors find tickets by name in all regions; --door-search=false ends that
    #[arg(long, num_args = 0..=1, require_equals = true, default_missing_value = "true")]
    door_search: Option<bool>,
    /// Mail a reminder to all buyers this long before the start, such as 24h, or none
    #[arg(long, value_name = "DURATION", value_parser = parse_duration_or_none)]
    remind_before: Option<Setting<u64>>,
    /// A text in another language, such as de:title=Frühling. TEXT is title, description,
    /// conditions, venue, address, or the wording of a tier, price or proof, as in de:Child=Kind.
    /// An empty translation removes one, and de=none the language. May be repeated
    #[arg(long, value_name = "LANGUAGE:TEXT=TRANSLATION", value_parser = parse_translation)]
    translate: Vec<TypedTranslation>,
    /// Keep a waiting list, whose buyers get this time to pay for a returned ticket: up to 24h, or
    /// none. The nodes need a mail server
    #[arg(long, value_name = "DURATION", value_parser = parse_duration_or_none)]
    waiting_list: Option<Setting<u64>>,
    /// Who chooses seats on the map: buyers while nobody waits, buyers at any time, or only staff
    #[arg(long, value_name = "quiet|always|box-office|none", value_parser = parse_seat_choice)]
    seat_choice: Option<Setting<SeatChoice>>,
    /// A series with one code for each buyer, such as fans=50000,presale or media=80,tier:press.
    /// fans=60000 adds codes, fans=60000,nothing ends their uses, and fans=none removes the series.
    /// May be repeated
    #[arg(long, value_name = "NAME=COUNT,USES", value_parser = parse_series)]
    personal_codes: Vec<TypedSeries>,
    /// Most tickets for one personal code; with none, as many as in one order
    #[arg(long, value_name = "N", value_parser = parse_count_or_none)]
    max_per_code: Option<Setting<u16>>,
    /// Let only buyers join who pass a check by Turnstile or hCaptcha; --human-check=false
    /// ends that
    #[arg(long, num_args = 0..=1, require_equals = true, default_missing_value = "true")]
    human_check: Option<bool>,
    /// Give tickets their codes only this long before the doors open, such as 48h, or none. Cannot
    /// be added once the sale has opened
    #[arg(long, value_name = "DURATION", value_parser = parse_duration_or_none)]
    codes_before: Option<Setting<u64>>,
    /// Ask for a guest's name on each ticket; --named=false ends that. Cannot be added once the
    /// sale has opened
    #[arg(long, num_args = 0..=1, require_equals = true, default_missing_value = "true")]
    named: Option<bool>,
    /// What buyers read before they pay, such as an age limit: up to 2,000 bytes; "" removes it
    #[arg(long, value_name = "TEXT", allow_hyphen_values = true)]
    conditions: Option<String>,
    /// The part of a tier's price that is a fee, such as A=2.50EUR, or A=none. May be repeated
    #[arg(long = "fee", value_name = "TIER=AMOUNT", value_parser = parse_fee)]
    fees: Vec<(TierName, Setting<Money>)>,
    /// Keep a tier for the box office and for buyers with its code; TIER=false shows it again. May
    /// be repeated
    #[arg(long, value_name = "TIER", value_parser = parse_hidden)]
    hidden: Vec<(TierName, bool)>,
    /// A price category, such as A:child=25.00EUR, or A:child=none. After commas may follow
    /// title=TEXT, proof=TEXT, fee=AMOUNT, needs-code, and needs-full-price: sold only with a
    /// ticket that lacks this option. May be repeated
    #[arg(long = "price", value_name = "TIER:NAME=PRICE", value_parser = parse_category)]
    categories: Vec<TypedCategory>,
    /// A code and all that it opens, such as FANS-31=presale,tier:guests,price:member, or
    /// FANS-31=none. With limit:200 among the uses, all its buyers together get at most 200
    /// tickets. May be repeated
    #[arg(long = "code", value_name = "CODE=USES", value_parser = parse_code)]
    codes: Vec<AccessCode>,
}

impl CatalogueFlags {
    /// The ids of all these flags.
    pub(super) fn ids() -> Vec<clap::Id> {
        let command = <Self as clap::Args>::augment_args(clap::Command::new("flags"));
        command.get_arguments().map(|flag| flag.get_id().clone()).collect()
    }

    /// Whether a flag was typed that regions ignore after the sale.
    pub(super) fn concern_the_sale(&self) -> bool {
        let of_tiers = self.fees.len() + self.hidden.len() + self.categories.len();
        self.vat_rate.is_some()
            || self.public_opens.is_some()
            || of_tiers + self.codes.len() > 0
            || self.products.concern_the_sale()
            || self.waiting_list.is_some()
            || self.seat_choice.is_some()
            || self.max_per_code.is_some()
            || !self.personal_codes.is_empty()
    }

    /// Sets the typed values except `products` and the [`super::dates::TypedDates`], and checks
    /// the result. The error names the flag to correct.
    pub(super) fn apply(self, d: &mut ConcertDefinition) -> Result<(), InvalidField> {
        if let Some(text) = self.description {
            d.description = clean_paragraphs(&text);
        }
        if let Some(text) = self.conditions {
            d.conditions = clean_paragraphs(&text);
        }
        if let Some(address) = self.address {
            d.address = address.into();
        }
        if let Some(vat_id) = self.vat_id {
            d.vat_id = vat_id.into();
        }
        if let Some(exemption) = self.vat_exemption {
            d.vat_exemption = exemption.into();
        }
        if let Some(url) = self.picture_url {
            d.picture_url = url.value();
        }
        if let Some(sha256) = self.picture {
            d.picture = sha256.value();
        }
        d.draft = self.draft.unwrap_or(d.draft);
        d.unlisted = self.unlisted.unwrap_or(d.unlisted);
        d.door_search = self.door_search.unwrap_or(d.door_search);
        d.human_check = self.human_check.unwrap_or(d.human_check);
        d.named = self.named.unwrap_or(d.named);
        d.codes_before_ms = self.codes_before.map_or(d.codes_before_ms, Setting::value);
        d.remind_before_ms = self.remind_before.map_or(d.remind_before_ms, Setting::value);
        d.waiting_list_hold_ms = self.waiting_list.map_or(d.waiting_list_hold_ms, Setting::value);
        d.seat_choice = self.seat_choice.map_or(d.seat_choice, Setting::value);
        d.vat_rate = self.vat_rate.map_or(d.vat_rate, Setting::value);
        d.transferable = self.transferable.unwrap_or(d.transferable);

        // The terms of returns end with the returns, unless they were typed.
        d.refundable_if_wanted =
            self.refundable_if_wanted.unwrap_or(d.refundable_if_wanted && d.refundable);
        if !d.refundable && self.refundable_until.is_none() {
            d.refundable_until = None;
        }

        for (name, fee) in self.fees {
            change_named(d, "--fee", &name, |tier| {
                tier.fee = minor_units("--fee", fee, tier.price)?;
                Ok(())
            })?;
        }
        for (name, is_hidden) in self.hidden {
            change_named(d, "--hidden", &name, |tier| {
                tier.hidden = is_hidden;
                Ok(())
            })?;
        }
        for typed in self.categories {
            change_named(d, "--price", &typed.tier, |tier| set_category(tier, typed.clone()))?;
        }
        for code in self.codes {
            set_code(&mut d.codes, code)?;
        }
        set_series(d, self.personal_codes, self.max_per_code)?;
        open_classes(d);
        for typed in self.translate {
            typed.apply(d)?;
        }

        // Servers report the other mistakes, as they do for a concert without these settings.
        match d.check() {
            Err(error) => with_flag(d, error).map_or(Ok(()), Err),
            Ok(()) => Ok(()),
        }
    }
}

fn minor_units(
    flag: &str,
    typed: Setting<Money>,
    tier_price: Money,
) -> Result<Option<i64>, InvalidField> {
    match typed.value() {
        Some(amount) if amount.currency != tier_price.currency => {
            let why = format!("{amount} is not in the tier's currency, {}", tier_price.currency);
            Err(InvalidField::new(flag, why))
        }
        amount => Ok(amount.map(|it| it.amount)),
    }
}

fn set_category(tier: &mut TierDefinition, typed: TypedCategory) -> Result<(), InvalidField> {
    let known = tier.prices.iter().position(|category| category.name == typed.name);
    let Some(amount) = minor_units("--price", typed.amount, tier.price)? else {
        let why = format!("tier {} has no price category {}", tier.tier, typed.name);
        tier.prices.remove(known.ok_or_else(|| InvalidField::new("--price", why))?);
        return Ok(());
    };

    let index = known.unwrap_or(tier.prices.len());
    if known.is_none() {
        tier.prices.push(PriceCategory {
            name: typed.name,
            title: String::new(),
            amount,
            fee: None,
            proof: String::new(),
            needs_full_price: false,
            needs_code: false,
        });
    }
    let category = &mut tier.prices[index];
    category.amount = amount;
    for option in typed.options {
        match option {
            CategoryOption::Title(title) => category.title = title,
            CategoryOption::Proof(proof) => category.proof = proof,
            CategoryOption::Fee(fee) => category.fee = minor_units("--price", fee, tier.price)?,
            CategoryOption::NeedsFullPrice(is_needed) => category.needs_full_price = is_needed,
            CategoryOption::NeedsCode(is_needed) => category.needs_code = is_needed,
        }
    }
    Ok(())
}

/// Adds, replaces or removes a code. Removing an unknown one is an error: after a typing mistake,
/// the code that was meant would stay valid.
fn set_code(codes: &mut Vec<AccessCode>, code: AccessCode) -> Result<(), InvalidField> {
    let folded = AccessCode::fold(&code.code);
    let known = codes.iter().position(|it| AccessCode::fold(&it.code) == folded);
    let opens_something = code.presale || !code.tiers.is_empty() || !code.prices.is_empty();
    match known {
        Some(index) if opens_something => codes[index] = code,
        Some(index) => drop(codes.remove(index)),
        None if opens_something => codes.push(code),
        None => {
            let why = format!("the concert has no code {:?}", code.code);
            return Err(InvalidField::new("--code", why));
        }
    }
    Ok(())
}

/// The limit ends with the last series, unless it was typed.
fn set_series(
    d: &mut ConcertDefinition,
    typed: Vec<TypedSeries>,
    limit: Option<Setting<u16>>,
) -> Result<(), InvalidField> {
    let before = d.clone();
    for series in typed {
        series.apply(&mut d.personal_codes)?;
    }
    let kept_limit = d.max_per_code.filter(|_| !d.personal_codes.is_empty());
    d.max_per_code = limit.map_or(kept_limit, Setting::value);

    // Servers check the rules that apply from the opening, by their own clocks.
    let checked = d.check_series_change(Some(&before), Timestamp::from_ms(0));
    checked.map_err(|error| with_flag(d, error.clone()).unwrap_or(error))
}

/// The same mistake in the words of the command line; `None` if it is about another flag.
fn with_flag(definition: &ConcertDefinition, error: InvalidField) -> Option<InvalidField> {
    let number = |text: &str| text.parse::<usize>().ok();
    let parts: Vec<&str> = error.field.split(['[', ']', '.']).filter(|it| !it.is_empty()).collect();
    let product = |list: &str, index: &str| match list {
        "passes" => definition.passes.get(number(index)?).map(PassDefinition::body),
        _ => definition.tiers.get(number(index)?).cloned(),
    };
    let flag = match parts[..] {
        ["passes"] => "--pass".to_owned(),
        ["stops", ..] => "--stops".to_owned(),
        ["stop_times"] => "--stop-times".to_owned(),
        ["classes", ..] => "--class".to_owned(),
        ["trip_prices", trip, ..] => format!("--trip-price {trip}"),
        ["codes"] => "--code".to_owned(),
        ["personal_codes"] => "--personal-codes".to_owned(),
        ["personal_codes", index, ..] => {
            format!("--personal-codes {:?}", definition.personal_codes.get(number(index)?)?.name)
        }
        ["draw", "per"] => "--draw-per".to_owned(),
        [field] => ConcertSetting::kept().find(|it| it.name == field)?.flag(),
        ["codes", index, ..] => format!("--code {:?}", definition.codes.get(number(index)?)?.code),
        [list @ ("tiers" | "passes"), tier, "prices", index, field] => {
            let tier = product(list, tier)?;
            format!("--price {}:{}, {field}", tier.tier, tier.prices.get(number(index)?)?.name)
        }
        [list @ ("tiers" | "passes"), tier, field @ ("fee" | "hidden" | "prices")] => {
            let tier = product(list, tier)?.tier;
            format!("--{} {tier}", field.trim_end_matches('s'))
        }
        ["tiers", tier, "admits_from" | "admits_until"] => {
            format!("--admits {}", product("tiers", tier)?.tier)
        }
        ["passes", pass, ..] => format!("--pass {}", product("passes", pass)?.tier),
        _ => return None,
    };
    let message = (error.message.replace("public_opens_at", "--public-opens"))
        .replace("sale_opens_at", "--opens")
        .replace("refundable", "--refundable");
    Some(InvalidField::new(flag, message))
}
