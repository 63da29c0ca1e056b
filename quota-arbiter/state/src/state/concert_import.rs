//! The import of many concerts: its preview, and its effect.

use std::collections::BTreeMap;

use arbiter_api::{ImportSummary, RefusedDefinition, drafts::check_replacement};
use quota_protocol::ConcertId;
use region_api::{Timestamp, body::Checked as _, wire::ConcertDefinition};

use super::{ChangeSet, CommandEffect, OperatorCommandRefused, ReplicatedState};
use crate::log_entry::OperatorCommand;

const CHANGED_MEANWHILE: &str = "somebody else has changed it meanwhile";

/// The definitions that have a name, with that name.
pub(super) fn named(
    all: &[ConcertDefinition],
) -> impl Iterator<Item = (ConcertId, &ConcertDefinition)> {
    all.iter().filter_map(|one| Some((one.concert.as_ref()?.as_str().parse().ok()?, one)))
}

fn put_command(concert: ConcertId, definition: &ConcertDefinition) -> OperatorCommand {
    OperatorCommand::PutConcert { concert, definition: Box::new(definition.clone()) }
}

impl ReplicatedState {
    /// The effect that an import would have now. Concerts that changed after `read_version` are
    /// refused.
    pub fn preview_import(
        &self,
        definitions: &[ConcertDefinition],
        read_version: Option<u64>,
        now: Timestamp,
    ) -> ImportSummary {
        let mut summary = ImportSummary::default();
        for (id, definition) in named(definitions) {
            let Some(concert) = definition.concert.clone() else { continue };
            match (self.concerts.get(&id), self.check_definition(&id, definition, now)) {
                (Some(before), _) if before.definition == *definition => summary.unchanged += 1,
                (Some(before), _) if read_version.is_some_and(|read| before.version > read) => {
                    let reason = CHANGED_MEANWHILE.to_owned();
                    summary.refused.push(RefusedDefinition { concert, reason })
                }
                (_, Err(reason)) => {
                    summary.refused.push(RefusedDefinition { concert, reason: reason.to_string() })
                }
                (Some(_), Ok(())) => summary.changed.push(concert),
                (None, Ok(())) => summary.created += 1,
            }
        }
        summary
    }

    /// The present definitions that an import would replace.
    pub fn replaced_definitions(
        &self,
        definitions: &[ConcertDefinition],
    ) -> Vec<ConcertDefinition> {
        let present = named(definitions).filter_map(|(concert, new)| {
            Some(&self.concerts.get(&concert)?.definition).filter(|present| *present != new)
        });
        present.cloned().collect()
    }

    fn check_definition(
        &self,
        concert: &ConcertId,
        definition: &ConcertDefinition,
        now: Timestamp,
    ) -> Result<(), OperatorCommandRefused> {
        definition.check()?;
        let before = self.concerts.get(concert);
        definition.check_prices(before.map(|order| &order.definition))?;
        let Some(before) = before else {
            return Ok(self.seat_maps.check_definition(
                &self.issuer,
                *concert,
                None,
                definition,
            )?);
        };
        self.check_not_final(&put_command(*concert, definition))?;
        check_replacement(&self.issuer, &self.channels, *concert, &before.definition, definition)?;
        self.commands_for_totals(concert, definition, now).map(drop)
    }

    /// Saves each definition by itself. One is refused only if something changed since the preview.
    pub(super) fn import_concerts(
        &mut self,
        definitions: &[ConcertDefinition],
        replaces: &[ConcertDefinition],
        now: Timestamp,
        changes: &mut ChangeSet,
    ) -> Result<CommandEffect, OperatorCommandRefused> {
        let mut first_refusal = None;
        let replaces: BTreeMap<_, _> = named(replaces).collect();
        for (concert, definition) in named(definitions) {
            let expected = replaces.get(&concert).copied().unwrap_or(definition);
            let present = self.concerts.get(&concert).map(|order| &order.definition);
            if present.is_some_and(|present| present != expected && present != definition) {
                first_refusal.get_or_insert(format!("{concert}: {CHANGED_MEANWHILE}"));
                continue;
            }
            let command = put_command(concert, definition);
            if let CommandEffect::Refused(reason) = self.execute(now, &command, changes) {
                first_refusal.get_or_insert(format!("{concert}: {reason}"));
            }
        }
        match first_refusal {
            Some(refusal) => {
                Err(OperatorCommandRefused::Conflict(format!("{refusal}; others may be saved")))
            }
            None => Ok(CommandEffect::Changed(format!("{} concerts saved", definitions.len()))),
        }
    }
}
