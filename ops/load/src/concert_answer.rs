//! Reads from the regions what a crowd has to know about its concert.

use crate::crowd_codes::CrowdCodes;
use crate::crowd_draw::CrowdDraw;
use anyhow::{Context, Result, bail};
use region_api::Timestamp;
use region_api::wire::{CodeAnswer, DrawSettings, Train, TrainClass, Trip};
use std::collections::BTreeMap;
use std::time::Duration;

#[derive(serde::Deserialize)]
pub(crate) struct ConcertAnswer {
    pub(crate) max_per_order: u8,
    pub(crate) max_per_person: u8,
    pub(crate) tiers: Vec<ConcertTier>,
    pub(crate) waiting_list_hold_ms: Option<u64>,
    #[serde(default)]
    stops: Vec<String>,
    #[serde(default)]
    classes: Vec<TrainClass>,
    draw: Option<DrawSettings>,
    gate: Option<serde::de::IgnoredAny>,
    as_of: Option<Timestamp>,
    #[serde(default)]
    human_check_widget: serde_json::Value,
    #[serde(flatten)]
    pub(crate) needs: ConcertNeeds,
}

/// The settings that add steps to a purchase.
#[derive(Default, serde::Deserialize)]
#[serde(default)]
pub(crate) struct ConcertNeeds {
    pub(crate) human_check: bool,
    pub(crate) named: bool,
    pub(crate) codes_before_ms: Option<u64>,
}

#[derive(serde::Deserialize)]
pub(crate) struct ConcertTier {
    pub(crate) tier: String,
}

impl ConcertAnswer {
    /// Lets the buyers ask for the hidden tiers of a code, and stay within its limit.
    fn apply_code(&mut self, CodeAnswer { presale, concert }: CodeAnswer) {
        let is_only_for_hidden = !presale && concert.tiers.iter().any(|tier| tier.hidden);
        let opened = concert.tiers.iter().filter(|tier| tier.hidden || !is_only_for_hidden);
        self.tiers = opened.map(|it| ConcertTier { tier: it.tier.to_string() }).collect();

        let per_code = concert.max_per_code.and_then(|most| u8::try_from(most).ok());
        self.max_per_order = self.max_per_order.min(per_code.unwrap_or(u8::MAX));
    }

    /// Lets the buyers of a train ask for every trip over the listed legs.
    fn add_trips(&mut self) {
        let trip_prices = &BTreeMap::new();
        let train = Train { stops: &self.stops, classes: &self.classes, trip_prices };
        let legs = Vec::from_iter(self.tiers.iter().filter_map(|it| train.trip(&it.tier)));
        let is_offered = |trip: &Trip| {
            (trip.from..trip.to).all(|from| legs.contains(&Trip { from, to: from + 1, ..*trip }))
        };
        let longer = train.trips().filter(|trip| !legs.contains(trip) && is_offered(trip));
        let names = longer.filter_map(|trip| train.name(trip));
        self.tiers.extend(names.map(|name| ConcertTier { tier: name.to_string() }));
    }

    /// The crowd's times, if the concert has a draw whose entry has not closed.
    pub(crate) fn plan_draw(&self, until: Duration) -> Result<Option<CrowdDraw>> {
        let Some((draw, now)) = self.draw.as_ref().zip(self.as_of) else { return Ok(None) };
        CrowdDraw::plan(draw, now, until)
    }
}

/// Reads the concert from the first region that answers. Fails if a region that buyers use does not
/// have it, or if it is a gate. Tolerates unreachable regions, because tests stop regions on
/// purpose.
pub(crate) async fn fetch_concert(
    http: &reqwest::Client,
    regions: &[(String, String)],
    weights: &[f64],
    concert: &str,
    codes: &CrowdCodes,
) -> Result<ConcertAnswer> {
    let used_regions = regions.iter().zip(weights).filter(|(_, weight)| **weight > 0.0);
    let (mut answer, mut failure) = (None, None);
    for ((region, url), _) in used_regions {
        match fetch_concert_from(http, url, concert).await {
            Ok(Some(concert)) => answer = answer.or(Some((concert, url))),
            Ok(None) => {
                bail!(
                    "region {region} has no concert {concert:?}; run `cargo ops concert list` to \
                     see all"
                )
            }
            Err(error) => failure = failure.or(Some(error)),
        }
    }
    match (answer, failure) {
        (Some((ConcertAnswer { gate: Some(_), .. }, _)), _) => bail!(
            "{concert} is a gate: simulated buyers would take the places of its visitors, and \
             cannot buy there. Name a concert that sells tickets"
        ),
        (Some((mut answer, url)), _) => {
            if answer.needs.human_check && answer.human_check_widget["provider"] != "sandbox" {
                bail!(
                    "{concert} has a check for bots, and simulated buyers pass only the sandbox's. \
                     Rehearse with --human-check=false"
                );
            }
            if let Some(code) = codes.of(0) {
                answer.apply_code(try_code(http, url, concert, code).await?);
            }
            answer.add_trips();
            Ok(answer)
        }
        (None, Some(error)) => Err(error),
        (None, None) => bail!("this cluster has no region"),
    }
}

async fn try_code(
    http: &reqwest::Client,
    url: &str,
    concert: &str,
    code: &str,
) -> Result<CodeAnswer> {
    let request = http.post(format!("{url}/v1/concerts/{concert}/code"));
    let answer = request.json(&serde_json::json!({"code": code})).send().await?;
    let answer = answer.error_for_status().context("--codes: the first code is not accepted")?;
    answer.json().await.context("reading what the code opens")
}

async fn fetch_concert_from(
    http: &reqwest::Client,
    url: &str,
    concert: &str,
) -> Result<Option<ConcertAnswer>> {
    let answer =
        http.get(format!("{url}/v1/concerts/{concert}")).send().await.with_context(|| {
            format!("{url} does not answer; check the cluster with `cargo ops status`")
        })?;
    if answer.status() == reqwest::StatusCode::NOT_FOUND {
        return Ok(None);
    }
    answer.error_for_status()?.json().await.context("reading the concert").map(Some)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn buyers_of_a_train_ask_for_no_trip_over_a_hidden_leg() {
        let train = r#"{"max_per_order": 4, "max_per_person": 4, "stops": ["A", "B", "C", "D"],
            "classes": [{"class": "x"}], "tiers": [{"tier": "x-1-2"}, {"tier": "x-2-3"}]}"#;
        let mut train: ConcertAnswer = serde_json::from_str(train).unwrap();
        train.add_trips();
        let names = Vec::from_iter(train.tiers.into_iter().map(|it| it.tier));
        assert_eq!(names, ["x-1-2", "x-2-3", "x-1-3"]);
    }
}
