//! `POST /raft`: raft messages from other arbiters, length-delimited.
//!
//! An arbiter may send messages only under its own id. The node checks the disks of both.

use std::sync::Arc;

use arbiter_api::CertificateRole;
use arbiter_common::body;
use arbiter_raft::{raft::Message, store::DiskId};
use axum::{Extension, body::Body, extract::State};
use bytes::Buf as _;
use http::{HeaderMap, StatusCode};
use prost::Message as _;
use raft::eraftpb::MessageType;
use region_api::Code;

use super::{ApiContext, Refusal, auth::AuthenticatedRole, server_support::note_log_version};
use crate::{
    limits::RAFT_MESSAGES_PER_REQUEST_MAX,
    node::PeerMessages,
    transport::{FROM_DISK, TO_DISK},
};

pub(super) async fn receive_messages(
    State(context): State<Arc<ApiContext>>,
    Extension(AuthenticatedRole(role)): Extension<AuthenticatedRole>,
    headers: HeaderMap,
    body: Body,
) -> Result<StatusCode, Refusal> {
    let CertificateRole::Arbiter(sender) = role else {
        let detail = format!("your certificate says {role}; this is for arbiters");
        return Err(Refusal::new(Code::Forbidden, detail));
    };
    let id = context.node.status().id;
    let from_disk = disk(&headers, FROM_DISK)?;
    let from_disk = from_disk.ok_or_else(|| Refusal::invalid(FROM_DISK, "is missing"))?;
    let to_disk = disk(&headers, TO_DISK)?;
    let messages = decode(&body::read_unlimited(body).await?)?;
    if let Some(message) = messages.iter().find(|message| message.from != sender) {
        let detail = format!("arbiter {sender} may not send messages of {}", message.from);
        return Err(Refusal::new(Code::Forbidden, detail));
    }
    if let Some(message) = messages.iter().find(|message| message.to != id) {
        let problem = format!("{} is not this arbiter, which is {}", message.to, id);
        return Err(Refusal::invalid("to", problem));
    }
    note_log_version(&context.console.log_versions, sender, &headers);
    context.node.step(PeerMessages { from_disk, to_disk, messages });
    Ok(StatusCode::NO_CONTENT)
}

fn disk(headers: &HeaderMap, name: &'static str) -> Result<Option<DiskId>, Refusal> {
    let Some(value) = headers.get(name) else { return Ok(None) };
    let id = value.to_str().ok().and_then(|text| text.parse().ok());
    id.map(Some).ok_or_else(|| Refusal::invalid(name, "is not a UUID"))
}

fn decode(mut bytes: &[u8]) -> Result<Vec<Message>, Refusal> {
    let known_types = 0..=MessageType::MsgRequestPreVoteResponse as i32;
    let mut messages = Vec::new();
    while bytes.has_remaining() {
        if messages.len() >= RAFT_MESSAGES_PER_REQUEST_MAX {
            let detail = format!("at most {RAFT_MESSAGES_PER_REQUEST_MAX} messages");
            return Err(Refusal::new(Code::TooLarge, detail));
        }
        let message = Message::decode_length_delimited(&mut bytes);
        let message = message.map_err(|error| Refusal::invalid("body", error))?;
        if !known_types.contains(&message.msg_type) {
            return Err(Refusal::invalid("msg_type", "is unknown"));
        }
        messages.push(message);
    }
    Ok(messages)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn any_bytes_are_decoded_or_refused(bytes in prop::collection::vec(any::<u8>(), 0..300)) {
            drop(decode(&bytes));
        }
    }

    #[test]
    fn messages_are_read_as_they_were_written() {
        let mut bytes = Vec::new();
        for from in 1..=3 {
            Message { from, to: 9, ..Message::default() }
                .encode_length_delimited(&mut bytes)
                .unwrap();
        }
        let from = decode(&bytes).unwrap().iter().map(|message| message.from).collect::<Vec<_>>();
        assert_eq!(from, [1, 2, 3]);
        assert!(decode(&bytes[..bytes.len() - 1]).is_err());
    }
}
