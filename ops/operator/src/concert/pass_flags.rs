//! The flags for passes, windows and trains, which `create` and `change` share.

use super::catalogue_parsers::{Setting, parse_amount_or_none};
use super::pass_fields::change_named;
use super::value_parsers::{parse_duration_ms, parse_time};
use anyhow::{Context as _, Result, anyhow};
use region_api::title::trim;
use region_api::wire::{ConcertDefinition, PassDefinition, TrainClass};
use region_api::{InvalidField, Money, TierName, Timestamp, TitleText, TypedTime};

const PASS_SHAPE: &str = "write a pass as NAME=TIER+TIER@PRICE, such as weekend=fri+sat@150.00EUR";
const CLASS_SHAPE: &str = "write a class as NAME=PLACES@PRICE, such as second=300@12.00EUR";
const WINDOW_SHAPE: &str =
    "write a window as TIER=START/END, such as fri=2031-06-13T12:00/2031-06-14T03:00";

/// The passes, windows, stops and classes that an operator has typed.
#[derive(Debug, Clone, Default, clap::Args)]
pub(super) struct PassFlags {
    /// A pass, which takes one ticket of each of its tiers: weekend=fri+sat@150.00EUR. For a new
    /// price, weekend@160.00EUR is enough. May be repeated
    #[arg(long = "pass", value_name = "NAME=TIERS@PRICE", value_parser = parse_pass)]
    passes: Vec<TypedPass>,
    /// The time in which a tier admits, with times as for --starts. END may be a duration, as in
    /// fri=now/12h, and fri=none removes the window. May be repeated
    #[arg(long, value_name = "TIER=START/END", value_parser = parse_window)]
    pub(super) admits: Vec<TypedWindow>,
    /// The 2 to 45 stops of a train, such as Berlin,Halle,Erfurt. Write \, for a comma in a name
    #[arg(long, value_name = "STOP,STOP", value_parser = parse_stops)]
    stops: Option<TypedStops>,
    /// The departure from each stop and the arrival at the last, on the day of the start and in its
    /// time zone: 23:40,00:15,02:03. With none, the train has no timetable
    #[arg(long, value_name = "TIME,TIME")]
    pub(super) stop_times: Option<String>,
    /// A class of a train, with the places and the price of each leg: second=300@12.00EUR. A change
    /// may leave out one of both. Repeat for up to 3 classes
    #[arg(long = "class", value_name = "NAME=PLACES@PRICE", value_parser = parse_class)]
    classes: Vec<TypedClass>,
    /// The price of one trip, such as second-1-3=20.00EUR from the first stop to the third. With
    /// none, it is the sum of its legs again. May be repeated
    #[arg(long = "trip-price", value_name = "TRIP=PRICE", value_parser = parse_trip_price)]
    trip_prices: Vec<(TierName, Setting<Money>)>,
}

#[derive(Debug, Clone)]
struct TypedPass {
    name: TierName,
    takes: Option<Vec<TierName>>,
    price: Money,
}

#[derive(Debug, Clone)]
struct TypedStops(Vec<String>);

#[derive(Debug, Clone)]
struct TypedClass {
    name: TierName,
    total: Option<u64>,
    price: Option<Money>,
}

/// The value of `--admits`. Without times, it removes the window.
#[derive(Debug, Clone)]
pub(super) struct TypedWindow {
    tier: TierName,
    from: Option<TypedTime>,
    until: Option<TypedTime>,
    /// In place of `until`.
    length_ms: Option<u64>,
}

/// Splits off what follows a sign, if the text has that sign.
fn split_optional(text: &str, sign: char) -> (&str, Option<&str>) {
    text.split_once(sign).map_or((trim(text), None), |(one, two)| (trim(one), Some(trim(two))))
}

fn parse_pass(text: &str) -> Result<TypedPass> {
    let (rest, price) = text.split_once('@').context(PASS_SHAPE)?;
    let (name, takes) = split_optional(rest, '=');
    let takes = takes.map(|all| {
        all.split('+').map(|tier| TierName::new(trim(tier))).collect::<Result<Vec<_>, _>>()
    });
    let takes = takes.transpose().context(PASS_SHAPE)?;
    Ok(TypedPass { name: TierName::new(name)?, takes, price: Money::parse_tier_price(price)? })
}

fn parse_class(text: &str) -> Result<TypedClass> {
    let (rest, price) = split_optional(text, '@');
    let (name, total) = split_optional(rest, '=');
    total.or(price).context(CLASS_SHAPE)?;
    Ok(TypedClass {
        name: TierName::new(name)?,
        total: total.map(str::parse::<u64>).transpose().context(CLASS_SHAPE)?,
        price: price.map(Money::parse_tier_price).transpose()?,
    })
}

/// Also splits at the commas of Chinese and Japanese keyboards.
fn parse_stops(text: &str) -> Result<TypedStops> {
    let mut stops = Vec::new();
    // No argument can contain a zero byte.
    for stop in text.replace("\\,", "\0").split([',', '，', '、']) {
        stops.push(String::from(stop.replace('\0', ",").parse::<TitleText>()?));
    }
    Ok(TypedStops(stops))
}

fn parse_trip_price(text: &str) -> Result<(TierName, Setting<Money>)> {
    let shape = "write it as CLASS-FROM-TO=PRICE, such as second-1-3=20.00EUR";
    let (trip, price) = text.split_once(['=', '@']).context(shape)?;
    Ok((TierName::new(trim(trip)).context(shape)?, parse_amount_or_none(price)?))
}

fn parse_window(text: &str) -> Result<TypedWindow> {
    let (tier, times) = text.split_once('=').context(WINDOW_SHAPE)?;
    let tier = TierName::new(trim(tier))?;
    if trim(times).eq_ignore_ascii_case("none") {
        return Ok(TypedWindow { tier, from: None, until: None, length_ms: None });
    }

    // A date may have slashes of its own.
    let mut failure = anyhow!(WINDOW_SHAPE);
    for (at, _) in times.match_indices('/') {
        match parse_time(&times[..at]) {
            Ok(from) => {
                let end = trim(&times[at + 1..]);
                let length_ms = parse_duration_ms(end).ok();
                let until = length_ms.is_none().then(|| parse_time(end)).transpose()?;
                return Ok(TypedWindow { tier, from: Some(from), until, length_ms });
            }
            Err(error) => failure = error,
        }
    }
    Err(failure)
}

impl TypedWindow {
    /// `instant` reads the time of a flag in the concert's zone.
    pub(super) fn apply(
        &self,
        d: &mut ConcertDefinition,
        instant: impl Fn(&str, Option<TypedTime>) -> Result<Option<Timestamp>, InvalidField>,
    ) -> Result<(), InvalidField> {
        if d.passes.iter().any(|pass| pass.tier == self.tier) {
            let why = format!("{} is a pass, which has the windows of its tiers", self.tier);
            return Err(InvalidField::new("--admits", why));
        }
        let from = instant("--admits", self.from)?;
        let after_length = from.zip(self.length_ms).map(|(from, ms)| from.plus_ms(ms));
        let until = instant("--admits", self.until)?.or(after_length);
        change_named(d, "--admits", &self.tier, |tier| {
            (tier.admits_from, tier.admits_until) = (from, until);
            Ok(())
        })
    }
}

impl PassFlags {
    /// Whether a flag was typed that regions ignore after the sale.
    pub(super) fn concern_the_sale(&self) -> bool {
        self.stops.is_some() || self.passes.len() + self.classes.len() + self.trip_prices.len() > 0
    }

    /// Sets the stops and the classes, and makes their legs. `--tier` can then change a single leg.
    pub(super) fn set_train(&self, d: &mut ConcertDefinition) -> Result<(), InvalidField> {
        if let Some(TypedStops(stops)) = &self.stops {
            if !d.tiers.is_empty() && stops.len() != d.stops.len() {
                let why = "their number cannot change; for a draft, use `concert import`";
                return Err(InvalidField::new("--stops", why));
            }
            let before = d.clone();
            d.stops.clone_from(stops);
            d.note_corrected_stops(&before);
        }

        for (index, TypedClass { name, total, price }) in self.classes.iter().enumerate() {
            let refuse = |why: &str| Err(InvalidField::new(format!("--class {name}"), why));
            if self.classes[..index].iter().any(|other| other.name == *name) {
                return refuse("is given twice");
            }
            if let Some(class) = d.classes.iter_mut().find(|it| it.class == *name) {
                (class.total, class.price) = (*total, *price);
                continue;
            }
            let Some((price, total)) = price.zip(*total) else { return refuse(CLASS_SHAPE) };
            d.classes.push(TrainClass::new(name.clone(), price, total));
        }

        if d.stops.is_empty() != d.classes.is_empty() {
            let missing = if d.stops.is_empty() { "--stops" } else { "--class" };
            return Err(InvalidField::new(missing, "is needed for a train"));
        }
        d.make_legs();
        Ok(())
    }

    /// Adds or changes the typed passes, and the prices of trips.
    pub(super) fn set_passes(&self, d: &mut ConcertDefinition) -> Result<(), InvalidField> {
        for (index, TypedPass { name, takes, price }) in self.passes.iter().enumerate() {
            let refuse = |why: &str| Err(InvalidField::new(format!("--pass {name}"), why));
            if self.passes[..index].iter().any(|other| other.name == *name) {
                return refuse("is given twice");
            }
            if let Some(pass) = d.passes.iter_mut().find(|pass| pass.tier == *name) {
                pass.price = *price;
                pass.takes = takes.as_ref().unwrap_or(&pass.takes).clone();
                continue;
            }
            let Some(takes) = takes else { return refuse(PASS_SHAPE) };
            d.passes.push(PassDefinition::new(name.clone(), *price, takes.clone()));
        }

        for (name, price) in &self.trip_prices {
            let refuse = |why: &str| Err(InvalidField::new(format!("--trip-price {name}"), why));
            if d.train().trip(name.as_str()).is_none() {
                return refuse("is no trip; write the class and the numbers of two stops, from 1");
            }
            match (d.tiers.iter_mut().find(|leg| leg.tier == *name), price.value()) {
                (Some(leg), Some(price)) => leg.price = price,
                (Some(_), None) => return refuse("is a single leg, which always has a price"),
                (None, Some(price)) => _ = d.trip_prices.insert(name.clone(), price),
                (None, None) => _ = d.trip_prices.remove(name),
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..Default::default() })]

        #[test]
        fn stops_keep_their_letters_and_their_escaped_commas(
            stops in proptest::collection::vec("[A-Z北Ü][a-z京é()/]{0,6}(, [A-Z]{2})?", 1..20),
            separator in "[,，、] ?",
        ) {
            let typed = Vec::from_iter(stops.iter().map(|stop| stop.replace(',', "\\,")));
            prop_assert_eq!(parse_stops(&typed.join(separator.as_str())).unwrap().0, stops);
        }

        #[test]
        fn no_text_causes_a_panic(text in "(a=(now/)?)?[a=@+/, é€0-9h.]{0,24}") {
            let _ = (parse_class(&text), parse_trip_price(&text), parse_stops(&text));
            prop_assert!(parse_pass(&text).is_err() || text.contains('@'));
            prop_assert!(parse_window(&text).is_err() || text.contains('/'));
        }
    }
}
