//! Input of `create` and `change` that is allowed but likely a mistake, in the words of the flags.

use super::catalogue_flags::CatalogueFlags;
use super::dates::with_flags;
use super::differences::differences;
use super::typed_tiers::TypedTier;
use crate::all_regions;
use cluster::ClusterFile;
use region_api::ConcertName;
use region_api::shop::NodeShop;
use region_api::wire::ConcertDefinition;
use region_api::wire::setting::CONCERT_SETTINGS;

/// Amounts in minor units.
pub(super) fn of_prices(tiers: &[TypedTier], catalogue: &CatalogueFlags) -> Vec<String> {
    tiers.iter().filter_map(TypedTier::price_warning).chain(catalogue.price_warnings()).collect()
}

/// Doubtful dates and rates that are not stored yet.
pub(super) fn of_values(new: &ConcertDefinition, old: Option<&ConcertDefinition>) -> Vec<String> {
    let into_past = old.and_then(|old| new.move_into_past(old, crate::clock::now()));
    let mistakes = new.likely_mistakes(old).into_iter().chain(into_past);
    mistakes.map(|it| with_flags(it).to_string()).collect()
}

/// What the invoices of the first concert with a new tax rate will lack. Each concert comes with
/// its stored definition. Asks a region only if there is such a concert.
pub(super) async fn of_invoices(
    cluster: &ClusterFile,
    concerts: &[(&ConcertDefinition, Option<&ConcertDefinition>)],
) -> Option<String> {
    let changed = Vec::from_iter(concerts.iter().filter(|(new, old)| new.changes_invoices(*old)));
    changed.first()?;
    let regions = all_regions::get::<NodeShop>(cluster, "/v1/shop").await.ok()?;
    let (_, shop) = regions.answers.into_iter().next()?;
    let has_key = |key| !shop.value(key).is_empty();
    let warning = changed.iter().find_map(|(new, _)| new.invoice_warning(has_key))?;
    Some(format!("--{}: {}", warning.field.replace('_', "-"), warning.message))
}

/// Set if a concert gets the check for humans, and a region says that it could not verify it.
pub(super) async fn of_human_check(
    cluster: &ClusterFile,
    concerts: &[(&ConcertDefinition, Option<&ConcertDefinition>)],
) -> Option<String> {
    concerts.iter().find(|(new, old)| new.human_check && old.is_none_or(|it| !it.human_check))?;
    let warning = "--human-check: keeps all new buyers out until the nodes have [human_check]";
    let regions = all_regions::get::<NodeShop>(cluster, "/v1/shop").await.ok()?;
    regions.answers.into_iter().any(|(_, shop)| !shop.checks_humans).then(|| warning.to_owned())
}

/// The settings that a repeated `create` takes back to their defaults.
pub(super) fn of_resets(
    name: &ConcertName,
    new: &ConcertDefinition,
    old: &ConcertDefinition,
) -> Option<String> {
    let defaults = ConcertDefinition::new(name.to_string(), old.sale_opens_at, Vec::new());
    let mut kept = new.clone();
    for setting in CONCERT_SETTINGS.iter().filter(|it| !it.is_kept()) {
        if !setting.differs(new, &defaults) {
            setting.copy(&mut kept, old);
        }
    }
    // The default of `--opens` harms only a sale that has not opened yet.
    if (new.sale_opens_at..old.sale_opens_at).contains(&crate::clock::now()) {
        kept.sale_opens_at = old.sale_opens_at;
    }
    kept.waitlist_factor = new.waitlist_factor.or(old.waitlist_factor);
    kept.draw = new.draw.as_ref().or(old.draw.as_ref()).cloned();
    kept.weights.clone_from(&old.weights);
    for (tier, old) in kept.tiers.iter_mut().zip(&old.tiers) {
        if tier.title.is_empty() && old.title() != old.tier.as_str() {
            tier.title.clone_from(&old.title);
        }
    }

    let resets = differences(&kept, new).join("\n  ");
    (!resets.is_empty()).then(|| {
        format!(
            "{name} exists, and these settings go back to their defaults. To keep them, give \
             their flags or use `concert change`:\n  {resets}"
        )
    })
}

#[cfg(test)]
mod tests {
    use crate::concert::catalogue_tests::{TestCommand, run_in_hall};
    use clap::Parser as _;

    const CREATE: &str = "create|may|--tier=A=9@50.00EUR";

    /// The warnings of a `create` with these flags, after one with the `former` ones.
    fn warnings(former: &str, flags: &str) -> Vec<String> {
        let stored = run_in_hall(&format!("{CREATE}{former}"), None, None).unwrap();
        let line = format!("{CREATE}{flags}");
        let new = run_in_hall(&line, Some(&stored), None).unwrap();
        let command = TestCommand::parse_from(["ops"].into_iter().chain(line.split('|')));
        let TestCommand::Create(args) = command else { panic!("{line}") };
        args.warnings(&new, Some(&stored))
    }

    #[test]
    fn each_likely_mistake_has_one_warning_with_its_flag() {
        let late = "|--refundable|--starts=2097-06-12T20:00Z|--refundable-until=2098-06-07T20:00Z";
        for (flags, expected) in [
            ("|--tier=B=9@120EUR", "--tier B: 120EUR means €1.20"),
            ("|--fee=A=2EUR", "--fee A: 2EUR means €0.02"),
            ("|--price=A:kid=60EUR", "--price A:kid: 60EUR means €0.60"),
            ("|--price=A:kid=6.00EUR,fee=1EUR", "--price A:kid, fee: 1EUR means €0.01"),
            ("|--vat-rate=0.19", "--vat-rate: invoices will have 0.19 % of tax; write 19 for"),
            (late, "--refundable-until: is after the concert"),
        ] {
            let found = warnings("", flags);
            assert!(found.len() == 1 && found[0].starts_with(expected), "{found:?}");
        }
    }

    #[test]
    fn a_start_that_moves_itself_or_the_returns_into_the_past_has_a_warning() {
        let dates = "--opens=2001-01-01T10:00Z|--starts=2097-06-12T20:00Z";
        let line = format!("{CREATE}|{dates}|--refundable|--refundable-until=2087-06-12T20:00Z");
        let old = run_in_hall(&line, None, None).unwrap();
        let tomorrow = crate::clock::now().plus_ms(86_400_000).to_string();
        for (starts, expected) in
            [("2020-06-12T20:00Z", "has passed"), (tomorrow.as_str(), "end at once")]
        {
            let new = run_in_hall(&format!("change|may|--starts={starts}"), Some(&old), None);
            let found = super::of_values(&new.unwrap(), Some(&old));
            assert!(found.len() == 1 && found[0].ends_with(expected), "{found:?}");
        }
    }

    #[test]
    fn a_repeated_create_names_what_it_resets_and_nothing_that_was_typed() {
        for (former, expected) in [
            ("|--title=Spring", "title: \"Spring\" → \"may\""),
            ("|--time-zone=Europe/Berlin", "time_zone: Europe/Berlin → none"),
            ("|--no-guests", "guests: no → yes"),
            ("|--opens=2097-01-01T10:00Z", "sale_opens_at: 2097"),
            ("|--opens=2097-01-01T10:00Z|--entry-opens=now", "draw.per: user → none"),
        ] {
            let found = warnings(former, "").concat();
            assert!(found.contains(expected), "{found}");
            assert_eq!(warnings(former, former).concat(), "");
        }
        let former = "|--venue=Hall|--address=Quay 1|--opens=2020-01-01T10:00Z";
        assert_eq!(warnings(former, "|--venue=Club").concat(), "");
    }
}
