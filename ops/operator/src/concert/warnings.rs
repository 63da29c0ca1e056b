//! Input of `create` and `change` that is allowed but likely a mistake, in the words of the flags.

use super::dates::with_flags;
use crate::all_regions;
use cluster::ClusterFile;
use region_api::shop::NodeShop;
use region_api::wire::ConcertDefinition;

/// The likely mistakes in a definition that is about to replace `old`.
pub(super) async fn of_concert(
    cluster: &ClusterFile,
    new: &ConcertDefinition,
    old: Option<&ConcertDefinition>,
) -> Vec<String> {
    let mut all = of_values(new, old);
    all.extend(of_invoices(cluster, &[(new, old)]).await);
    all.extend(of_human_check(cluster, &[(new, old)]).await);
    all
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

#[cfg(test)]
mod tests {
    use crate::concert::catalogue_tests::run_in_hall;

    const CREATE: &str = "create|may|--tier=A=9@50.00EUR";

    #[test]
    fn each_likely_mistake_has_one_warning_with_its_flag() {
        let late = "|--refundable|--starts=2097-06-12T20:00Z|--refundable-until=2098-06-07T20:00Z";
        for (flags, expected) in [
            ("|--vat-rate=0.19", "--vat-rate: invoices will have 0.19 % of tax; write 19 for"),
            (late, "--refundable-until: is after the concert"),
        ] {
            let new = run_in_hall(&format!("{CREATE}{flags}"), None, None).unwrap();
            let found = super::of_values(&new, None);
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
}
