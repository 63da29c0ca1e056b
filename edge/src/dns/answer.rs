//! Makes the answer to a query.
//!
//! The first match decides: not a query (no answer), opcode (NOTIMP), malformed (FORMERR), EDNS
//! version (BADVERS), meta-type (NOTIMP), class or name outside the zone (REFUSED), unknown name
//! (NXDOMAIN), otherwise the name's records.

use std::net::IpAddr;

use super::opt_record::{AnswerOptRecord, QuerySender};
use super::region_records;
use super::snapshot::AnswerSnapshot;
use crate::limits::{CNAME_DEPTH_MAX, TCP_ANSWER_MAX_BYTES, UDP_ANSWER_PLAIN_BYTES};
use crate::routing::{ClientNetwork, private_network_scope};
use crate::wire::{
    AnswerSection, AnswerWriter, DnsQuery, MalformedQuery, ResponseCode, class, read_query, rtype,
};
use crate::zone::{ZoneLookup, ZoneNode};

/// Time to live of the answer to ANY, in seconds. It never changes (RFC 8482 §4.2).
const HINFO_TTL_S: u32 = 3600;

/// Transport of a query.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DnsTransport {
    /// UDP: the sender's address may be forged.
    Udp,
    /// TCP: the handshake has verified the sender's address.
    Tcp,
}

/// Whether an answer may have records.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AnswerMode {
    /// Records as far as they fit.
    Full,
    /// None: over the rate limit, answers are truncated.
    Slip,
}

/// Sender, transport and time of a query.
#[derive(Clone, Copy, Debug)]
pub struct QueryContext {
    /// Address of the sender, usually a resolver.
    pub from: IpAddr,
    pub transport: DnsTransport,
    /// Unix time in seconds modulo 2³², for cookies.
    pub now_s: u32,
    /// Whether the answer may have records.
    pub mode: AnswerMode,
}

/// Kind of an answer. Each kind has its own rate limit.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum AnswerKind {
    /// No answer is sent.
    Silent,
    /// Records.
    Answer,
    /// NXDOMAIN or no records of the type, with the SOA record.
    Negative,
    /// Error or refusal.
    Error,
}

/// Kind of the answer, and whether its recipient is verified.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct AnswerOutcome {
    pub kind: AnswerKind,
    /// The sender's address is verified by TCP or a valid cookie.
    pub verified: bool,
}

/// Writes the answer to `packet` into `out`, which is cleared first and stays empty when no answer
/// is to be sent.
pub fn answer(
    packet: &[u8],
    asked: &QueryContext,
    snapshot: &AnswerSnapshot,
    out: &mut Vec<u8>,
) -> AnswerOutcome {
    out.clear();
    match read_query(packet) {
        Ok(query) => AnswerAssembly::new(packet.len(), asked, snapshot, &query).run(out),
        Err(malformed) => refuse_malformed(malformed, asked, snapshot, out),
    }
}

fn refuse_malformed(
    malformed: MalformedQuery<'_>,
    asked: &QueryContext,
    snapshot: &AnswerSnapshot,
    out: &mut Vec<u8>,
) -> AnswerOutcome {
    let (head, question, edns, rcode) = match malformed {
        MalformedQuery::Silent => {
            return AnswerOutcome { kind: AnswerKind::Silent, verified: false };
        }
        MalformedQuery::Form { head, question, edns } => {
            (head, question, edns, ResponseCode::FormErr)
        }
        MalformedQuery::Opcode { head } => (head, None, None, ResponseCode::NotImp),
    };
    let flags = [0x80 | head[2] & 0x79, 0];
    let opt = edns
        .map(|dnssec_ok| AnswerOptRecord::plain(snapshot.rules.udp_max_bytes, dnssec_ok, rcode));
    let id = u16::from_be_bytes([head[0], head[1]]);
    let writer =
        AnswerWriter::new(out, UDP_ANSWER_PLAIN_BYTES, 0, id, flags, question.unwrap_or_default());
    writer.finish(rcode, opt.as_ref().map(AnswerOptRecord::bytes));
    AnswerOutcome { kind: AnswerKind::Error, verified: asked.transport == DnsTransport::Tcp }
}

/// The state while one answer is made.
struct AnswerAssembly<'a> {
    asked: &'a QueryContext,
    snapshot: &'a AnswerSnapshot,
    query: &'a DnsQuery<'a>,
    sender: QuerySender,
    limit_bytes: usize,
}

/// Response code and kind of an answer.
type Judged = (ResponseCode, AnswerKind);

impl<'a> AnswerAssembly<'a> {
    fn new(
        packet_bytes: usize,
        asked: &'a QueryContext,
        snapshot: &'a AnswerSnapshot,
        query: &'a DnsQuery<'a>,
    ) -> Self {
        let rules = &snapshot.rules;
        let sender = QuerySender::read(query.edns.as_ref(), asked, snapshot);
        let udp_bytes = query.edns.map_or(UDP_ANSWER_PLAIN_BYTES, |edns| {
            usize::from(edns.udp_size_bytes).max(UDP_ANSWER_PLAIN_BYTES).min(rules.udp_max_bytes)
        });
        let limit_bytes = match asked.transport {
            DnsTransport::Tcp => TCP_ANSWER_MAX_BYTES,
            DnsTransport::Udp if sender.verified => udp_bytes,
            DnsTransport::Udp => {
                udp_bytes.min((packet_bytes as f64 * rules.amplification_max) as usize)
            }
        };
        Self { asked, snapshot, query, sender, limit_bytes }
    }

    fn run(mut self, out: &mut Vec<u8>) -> AnswerOutcome {
        let query = self.query;
        // Authoritative answers clear the CD bit (RFC 4035 §3.1.6).
        let flags = [0x80 | u8::from(query.recursion_desired), 0];
        let reserve = self.sender.opt.as_ref().map_or(0, |opt| opt.bytes().len());
        let mut writer =
            AnswerWriter::new(out, self.limit_bytes, reserve, query.id, flags, query.question);
        let (rcode, kind) = self.judge(&mut writer);
        if matches!(kind, AnswerKind::Answer | AnswerKind::Negative) {
            writer.set_authoritative();
            if self.asked.mode == AnswerMode::Slip {
                writer.truncate();
            }
        }
        if let Some(opt) = &mut self.sender.opt {
            opt.set_rcode(rcode);
            // A truncated answer must not be cached for a network.
            if writer.is_truncated() {
                opt.set_scope(0);
            }
        }
        writer.finish(rcode, self.sender.opt.as_ref().map(AnswerOptRecord::bytes));
        AnswerOutcome { kind, verified: self.sender.verified }
    }

    fn judge(&mut self, writer: &mut AnswerWriter<'_>) -> Judged {
        let query = self.query;
        if query.edns.is_some_and(|edns| edns.version > 0) {
            return (ResponseCode::BadVers, AnswerKind::Error);
        }
        // Meta-types other than ANY (RFC 6895 §3.1), such as zone transfers, are not implemented.
        if (128..255).contains(&query.qtype) {
            return (ResponseCode::NotImp, AnswerKind::Error);
        }
        match query.qclass {
            class::IN | class::ANY => {}
            class::CH => return self.chaos(writer),
            _ => return (ResponseCode::Refused, AnswerKind::Error),
        }
        match self.snapshot.zone.find(query.name.wire()) {
            ZoneLookup::Outside => (ResponseCode::Refused, AnswerKind::Error),
            ZoneLookup::Missing => self.no(writer, ResponseCode::NxDomain, u32::MAX),
            ZoneLookup::Here(node) => self.records(writer, node),
        }
    }

    /// Writes the records of a name and follows aliases inside the zone. The response code is that
    /// of the last name (RFC 6604 §3).
    fn records(&mut self, writer: &mut AnswerWriter<'_>, mut node: &'a ZoneNode) -> Judged {
        let snapshot = self.snapshot;
        let qtype = self.query.qtype;
        let mut owner = 12;
        for _ in 0..CNAME_DEPTH_MAX {
            let Some(alias) =
                node.set(rtype::CNAME).filter(|_| qtype != rtype::CNAME && qtype != rtype::ANY)
            else {
                return self.records_at(writer, node, owner, owner != 12);
            };
            let Some(target) = alias.data.first() else {
                return (ResponseCode::ServFail, AnswerKind::Error);
            };
            let target_at = writer.position() + 12;
            writer.record(AnswerSection::Answer, owner, rtype::CNAME, alias.ttl_s, target);
            owner = target_at;
            // One scope cannot cover two names, so a query with a client subnet gets only the first
            // alias (RFC 7871 §7.2.1).
            if self.query.edns.is_some_and(|edns| edns.subnet.is_some()) {
                return (ResponseCode::NoError, AnswerKind::Answer);
            }
            match snapshot.zone.find(target) {
                ZoneLookup::Here(next) => node = next,
                ZoneLookup::Missing => return self.no(writer, ResponseCode::NxDomain, u32::MAX),
                ZoneLookup::Outside => return (ResponseCode::NoError, AnswerKind::Answer),
            }
        }
        // The chain is longer than any sane one: answered as if the rest lay outside the zone.
        (ResponseCode::NoError, AnswerKind::Answer)
    }

    fn records_at(
        &mut self,
        writer: &mut AnswerWriter<'_>,
        node: &ZoneNode,
        owner: usize,
        alias: bool,
    ) -> Judged {
        let qtype = self.query.qtype;
        let exists = node.dynamic || !node.sets.is_empty();
        if qtype == rtype::ANY && exists {
            // A synthetic HINFO record instead of all records, unless the name is an alias (RFC
            // 8482 §4.2).
            match node.set(rtype::CNAME) {
                Some(alias) => alias.data.iter().for_each(|data| {
                    writer.record(AnswerSection::Answer, owner, rtype::CNAME, alias.ttl_s, data);
                }),
                None => writer.record(
                    AnswerSection::Answer,
                    owner,
                    rtype::HINFO,
                    HINFO_TTL_S,
                    b"\x07RFC8482\x00",
                ),
            }
            return (ResponseCode::NoError, AnswerKind::Answer);
        }
        if node.dynamic && region_records::is_dynamic_type(self.snapshot, qtype) {
            let (client, scope) = self.client();
            let pick = region_records::choose(self.snapshot, client);
            if region_records::write(self.snapshot, writer, owner, qtype, &pick) {
                if let Some(opt) = &mut self.sender.opt {
                    opt.set_scope(match scope {
                        SubnetScope::Everybody => 0,
                        SubnetScope::AsDecided => pick.scope,
                        SubnetScope::Bits(bits) => bits,
                    });
                }
                return (ResponseCode::NoError, AnswerKind::Answer);
            }
            // Scope 0: resolvers cache negative answers for all clients (RFC 7871 §7.4).
            let ttl_s = self.snapshot.rules.ttl_s(&pick);
            return self.no(writer, ResponseCode::NoError, ttl_s);
        }
        match node.set(qtype) {
            Some(set) => {
                let first_at = writer.position();
                set.data.iter().for_each(|data| {
                    writer.record(AnswerSection::Answer, owner, qtype, set.ttl_s, data)
                });
                if qtype == rtype::NS {
                    self.glue(writer, first_at, &set.data);
                }
                (ResponseCode::NoError, AnswerKind::Answer)
            }
            None => {
                let (_, kind) = self.no(writer, ResponseCode::NoError, u32::MAX);
                (ResponseCode::NoError, if alias { AnswerKind::Answer } else { kind })
            }
        }
    }

    /// Adds the addresses of the name servers that were written from offset `at` on.
    fn glue(&self, writer: &mut AnswerWriter<'_>, mut at: usize, servers: &[Box<[u8]>]) {
        if writer.is_truncated() {
            return;
        }
        for server in servers {
            let owner = at + 12;
            at = owner + server.len();
            let ZoneLookup::Here(node) = self.snapshot.zone.find(server) else { continue };
            for set in [rtype::A, rtype::AAAA].into_iter().filter_map(|t| node.set(t)) {
                set.data.iter().for_each(|data| {
                    writer.record(AnswerSection::Additional, owner, set.rtype, set.ttl_s, data)
                });
            }
        }
    }

    /// Writes a negative answer with the SOA record, whose time to live says how long it holds (RFC
    /// 2308 §3).
    fn no(&self, writer: &mut AnswerWriter<'_>, rcode: ResponseCode, ttl_max_s: u32) -> Judged {
        let zone = &self.snapshot.zone;
        let (soa, ttl_s) = zone.soa();
        let owner = 12 + zone.apex_offset(&self.query.name);
        soa.data.iter().for_each(|data| {
            writer.record(AnswerSection::Authority, owner, rtype::SOA, ttl_s.min(ttl_max_s), data)
        });
        (rcode, AnswerKind::Negative)
    }

    /// Answers questions for the server's version, if configured.
    fn chaos(&self, writer: &mut AnswerWriter<'_>) -> Judged {
        let name = self.query.name.wire();
        let asks_version =
            name == b"\x07version\x04bind\x00" || name == b"\x07version\x06server\x00";
        match &self.snapshot.rules.chaos_version {
            Some(text) if asks_version && matches!(self.query.qtype, rtype::TXT | rtype::ANY) => {
                writer.chaos_text(text);
                (ResponseCode::NoError, AnswerKind::Answer)
            }
            _ => (ResponseCode::Refused, AnswerKind::Error),
        }
    }

    /// Returns the network to route, and the networks that the answer holds for. With a prefix
    /// length of 0 the client asks not to use its address.
    fn client(&self) -> (ClientNetwork, SubnetScope) {
        let from = self.asked.from.to_canonical();
        let resolver =
            ClientNetwork { address: from, prefix: if from.is_ipv4() { 32 } else { 128 } };
        let subnet = self
            .query
            .edns
            .and_then(|edns| edns.subnet)
            .filter(|_| self.snapshot.rules.client_subnet);
        let Some(subnet) = subnet.filter(|subnet| subnet.source_prefix > 0) else {
            return (resolver, SubnetScope::Everybody);
        };
        let named = ClientNetwork { address: subnet.address, prefix: subnet.source_prefix };
        match private_network_scope(&self.snapshot.policy, named) {
            Some(bits) => (resolver, SubnetScope::Bits(bits)),
            None => (named, SubnetScope::AsDecided),
        }
    }
}

/// Networks that an answer holds for, as the client-subnet option states them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum SubnetScope {
    /// All clients of the resolver.
    Everybody,
    /// Networks that share the address bits that routing depended on.
    AsDecided,
    /// Networks that share this many address bits.
    Bits(u8),
}
