//! The OPT record of an answer: size, extended response code, and options.

use std::net::IpAddr;

use smallvec::SmallVec;

use super::answer::{DnsTransport, QueryContext};
use super::snapshot::AnswerSnapshot;
use crate::wire::{EdnsRequest, ResponseCode, rtype};

/// The OPT record in wire format. It is built before the other records, because it needs room; the
/// scope is set after routing.
#[derive(Debug, Default)]
pub(super) struct AnswerOptRecord {
    bytes: SmallVec<u8, 128>,
    scope_at: Option<usize>,
}

/// Properties of the sender from the query's OPT record.
pub(super) struct QuerySender {
    /// OPT record for the answer, if the query had one.
    pub(super) opt: Option<AnswerOptRecord>,
    /// The sender's address is verified by TCP or a valid cookie.
    pub(super) verified: bool,
}

impl QuerySender {
    pub(super) fn read(
        edns: Option<&EdnsRequest<'_>>,
        asked: &QueryContext,
        snapshot: &AnswerSnapshot,
    ) -> Self {
        let tcp = asked.transport == DnsTransport::Tcp;
        let Some(edns) = edns else { return Self { opt: None, verified: tcp } };
        let cookie = edns.cookie.filter(|c| !c.server.is_empty());
        let secrets = &snapshot.cookies;
        let known =
            cookie.is_some_and(|c| secrets.is_valid(c.client, c.server, asked.from, asked.now_s));
        Self { opt: Some(AnswerOptRecord::build(edns, asked, snapshot)), verified: tcp || known }
    }
}

impl AnswerOptRecord {
    /// An OPT record without options.
    pub(super) fn plain(udp_max_bytes: usize, dnssec_ok: bool, rcode: ResponseCode) -> Self {
        let mut record = Self::default();
        record.begin(udp_max_bytes, dnssec_ok);
        record.set_rcode(rcode);
        record
    }

    fn begin(&mut self, udp_max_bytes: usize, dnssec_ok: bool) {
        self.bytes.push(0);
        self.bytes.extend_from_slice_copy(&rtype::OPT.to_be_bytes());
        self.bytes.extend_from_slice_copy(
            &u16::try_from(udp_max_bytes).unwrap_or(u16::MAX).to_be_bytes(),
        );
        self.bytes.extend_from_slice_copy(&[0, 0, if dnssec_ok { 0x80 } else { 0 }, 0, 0, 0]);
    }

    fn build(edns: &EdnsRequest<'_>, asked: &QueryContext, snapshot: &AnswerSnapshot) -> Self {
        use crate::wire::option_code as code;
        let rules = &snapshot.rules;
        let mut record = Self::default();
        record.begin(rules.udp_max_bytes, edns.dnssec_ok);
        if let Some(subnet) = edns.subnet.filter(|_| rules.client_subnet) {
            let octets = usize::from(subnet.source_prefix).div_ceil(8);
            let mut data: SmallVec<u8, 20> = SmallVec::new();
            data.extend_from_slice_copy(&subnet.family.to_be_bytes());
            data.extend_from_slice_copy(&[subnet.source_prefix, 0]);
            match subnet.address {
                IpAddr::V4(a) => data.extend_from_slice_copy(&a.octets()[..octets]),
                IpAddr::V6(a) => data.extend_from_slice_copy(&a.octets()[..octets]),
            }
            record.option(code::CLIENT_SUBNET, &data);
            record.scope_at = Some(record.bytes.len() - octets - 1);
        }
        if let Some(cookie) = edns.cookie {
            let mut data = [0u8; 24];
            data[..8].copy_from_slice(&cookie.client);
            data[8..].copy_from_slice(&snapshot.cookies.make(
                cookie.client,
                asked.from,
                asked.now_s,
            ));
            record.option(code::COOKIE, &data);
        }
        if let Some(nsid) = rules.nsid.as_ref().filter(|_| edns.nsid) {
            record.option(code::NSID, nsid);
        }
        if edns.keepalive && asked.transport == DnsTransport::Tcp {
            record.option(code::TCP_KEEPALIVE, &rules.tcp_idle_100ms.to_be_bytes());
        }
        record
    }

    fn option(&mut self, code: u16, data: &[u8]) {
        self.bytes.extend_from_slice_copy(&code.to_be_bytes());
        self.bytes.extend_from_slice_copy(&(data.len() as u16).to_be_bytes());
        self.bytes.extend_from_slice_copy(data);
        let options = (self.bytes.len() - 11) as u16;
        self.bytes[9..11].copy_from_slice(&options.to_be_bytes());
    }

    /// Sets the number of address bits that the answer holds for.
    pub(super) fn set_scope(&mut self, scope: u8) {
        if let Some(at) = self.scope_at {
            self.bytes[at] = scope;
        }
    }

    /// Sets the high bits of the response code.
    pub(super) fn set_rcode(&mut self, rcode: ResponseCode) {
        self.bytes[5] = (rcode as u16 >> 4) as u8;
    }

    pub(super) fn bytes(&self) -> &[u8] {
        &self.bytes
    }
}
