//! Records of the sale's names, which depend on the chosen region.

use super::snapshot::AnswerSnapshot;
use crate::config::HttpsRecordConfig;
use crate::routing::{ClientNetwork, RegionProfile, RoutingDecision, choose_region, rank_regions};
use crate::wire::{AnswerSection, AnswerWriter, rtype};

/// Whether records of this type come from the chosen region.
pub(super) fn is_dynamic_type(snapshot: &AnswerSnapshot, qtype: u16) -> bool {
    matches!(qtype, rtype::A | rtype::AAAA) || (qtype == rtype::HTTPS && snapshot.https.is_some())
}

/// Chooses the region for a client network.
pub(super) fn choose(snapshot: &AnswerSnapshot, client: ClientNetwork) -> RoutingDecision {
    let ranking = rank_regions(&snapshot.policy, &snapshot.geo, client);
    choose_region(&ranking, &snapshot.availability, snapshot.step_ms)
}

/// Writes the region's records of a type. Returns false if it has none.
pub(super) fn write(
    snapshot: &AnswerSnapshot,
    writer: &mut AnswerWriter<'_>,
    owner: usize,
    qtype: u16,
    pick: &RoutingDecision,
) -> bool {
    let region = snapshot.policy.region(pick.region);
    let ttl_s = snapshot.rules.ttl_s(pick);
    match qtype {
        rtype::A => region
            .v4
            .iter()
            .for_each(|a| writer.record(AnswerSection::Answer, owner, qtype, ttl_s, &a.octets())),
        rtype::AAAA => region
            .v6
            .iter()
            .for_each(|a| writer.record(AnswerSection::Answer, owner, qtype, ttl_s, &a.octets())),
        _ => {
            if let Some(content) =
                snapshot.https.as_ref().and_then(|all| all.get(pick.region.index()))
            {
                writer.record(AnswerSection::Answer, owner, qtype, ttl_s, content);
            }
        }
    }
    match qtype {
        rtype::A => !region.v4.is_empty(),
        rtype::AAAA => !region.v6.is_empty(),
        _ => true,
    }
}

/// Content of a region's HTTPS record with its addresses as hints; parameters in ascending order
/// (RFC 9460 §2.2, §7).
pub fn https_content(https: &HttpsRecordConfig, region: &RegionProfile) -> Box<[u8]> {
    let mut content = vec![0, 1, 0];
    let mut param = |key: u16, value: &[u8]| {
        content.extend_from_slice(&key.to_be_bytes());
        content.extend_from_slice(&(value.len() as u16).to_be_bytes());
        content.extend_from_slice(value);
    };
    let alpn: Vec<u8> = https
        .alpn
        .iter()
        .flat_map(|id| std::iter::once(id.len() as u8).chain(id.bytes()))
        .collect();
    if !alpn.is_empty() {
        param(1, &alpn);
    }
    if let Some(port) = https.port {
        param(3, &port.to_be_bytes());
    }
    let v4: Vec<u8> = region.v4.iter().flat_map(|a| a.octets()).collect();
    if !v4.is_empty() {
        param(4, &v4);
    }
    let v6: Vec<u8> = region.v6.iter().flat_map(|a| a.octets()).collect();
    if !v6.is_empty() {
        param(6, &v6);
    }
    content.into_boxed_slice()
}
