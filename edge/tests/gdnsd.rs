//! Differential test: the same packets to the edge and to gdnsd (Debian package `gdnsd`) with the
//! same zone and networks. Only the differences listed in `gdnsd/allowed_differences.rs` may occur.

mod allowed_differences;
mod packets;

use std::collections::BTreeMap;
use std::io::{Read as _, Write as _};
use std::net::{IpAddr, Ipv4Addr, SocketAddr, TcpStream, UdpSocket};
use std::time::Duration;

use crate::common::parsed_answer::ParsedAnswer;
use crate::common::reference_servers::{ReferenceServer, ReferenceServerPlan, nets};
use crate::common::{ask_as, config, query, snapshot, wire_name};
use allowed_differences::{ALLOWED, AnswerPair};
use edge::dns::DnsTransport;
use edge::dns::snapshot::AnswerSnapshot;
use proptest::prelude::*;
use proptest::strategy::ValueTree;
use proptest::test_runner::{Config, RngAlgorithm, TestRng, TestRunner};

const GENERATED: usize = 12_000;
const GENERATED_TCP: usize = 1_500;

/// The zone of `common::CONFIG` in gdnsd's dialect, without loops of aliases, which gdnsd refuses.
const ZONE: &str = r#"
$TTL 3600
@ SOA ns1 hostmaster 1 7200 900 1209600 60
@ NS ns1
@ NS ns.elsewhere.test.
ns1 A 192.0.2.53
ns1 AAAA 2001:db8::53
@ 10 DYNA geoip!sale
www 10 DYNA geoip!sale
alias CNAME www
away CNAME elsewhere.test.
dangling CNAME nowhere
@ MX 10 mail
@ CAA 0 issue "ca.test"
deep.er.down TXT "hello" "there"
east A 192.0.2.1
east AAAA 2001:db8::1
west A 192.0.2.2
west AAAA 2001:db8::2
south A 192.0.2.3
"#;

struct EdgeAndGdnsd {
    gdnsd: ReferenceServer,
    snapshot: AnswerSnapshot,
    socket: UdpSocket,
    _folder: tempfile::TempDir,
}

impl EdgeAndGdnsd {
    fn start() -> Self {
        let mut config = config("", "");
        config.zone.https = None;
        config.zone.records.retain(|r| !r.name.starts_with("loop"));
        // gdnsd sends clients without a location to the first datacenter, the edge chooses by
        // weight: so the first region has all the weight.
        config.regions.iter_mut().skip(1).for_each(|r| r.weight = 0);
        // gdnsd has no such limit.
        config.answers.amplification_max = 100.0;
        let snapshot = snapshot(&config);
        let folder = tempfile::tempdir().unwrap();
        let text: Vec<String> =
            (0..10).map(|_| format!("\"{}\"", "0123456789".repeat(13))).collect();
        let zone = format!("{ZONE}big TXT {}\n", text.join(" "));
        let plan = ReferenceServerPlan {
            folder: folder.path(),
            zone: "sale.test",
            zone_text: &zone,
            address: local::free_address().unwrap(),
            core: None,
        };
        let datacenters: Vec<_> =
            config.regions.iter().map(|r| (r.name.clone(), r.addresses.clone())).collect();
        let gdnsd = ReferenceServer::gdnsd(&plan, &datacenters, &nets(&snapshot).unwrap().0)
            .unwrap_or_else(|e| panic!("{e}"));
        let socket = UdpSocket::bind((Ipv4Addr::LOCALHOST, 0)).unwrap();
        socket.connect(gdnsd.address).unwrap();
        socket.set_read_timeout(Some(Duration::from_secs(5))).unwrap();
        Self { gdnsd, snapshot, socket, _folder: folder }
    }

    fn ours(&self, packet: &[u8], transport: DnsTransport) -> Option<Vec<u8>> {
        let (_, out) = ask_as(&self.snapshot, packet, IpAddr::V4(Ipv4Addr::LOCALHOST), transport);
        (!out.is_empty()).then_some(out)
    }

    /// gdnsd answers in order: a packet got no answer if the answer to the next one arrives.
    fn theirs(&self, packet: &[u8]) -> Option<Vec<u8>> {
        let mut sentinel = query("sentinel.sale.test", 1);
        sentinel[..2].copy_from_slice(&[!packet.first().unwrap_or(&0), 0x77]);
        self.socket.send(packet).unwrap();
        self.socket.send(&sentinel).unwrap();
        let mut answer = None;
        loop {
            let mut buffer = vec![0; 65_535];
            let len = self.socket.recv(&mut buffer).expect("gdnsd answers the sentinel");
            buffer.truncate(len);
            if buffer[..2] == sentinel[..2]
                && buffer[12..].starts_with(&wire_name("sentinel.sale.test"))
            {
                return answer;
            }
            answer = Some(buffer);
        }
    }
}

/// Sends one query on a new connection; `None` if the server closes it without an answer.
fn theirs_tcp(to: SocketAddr, packet: &[u8]) -> Option<Vec<u8>> {
    let mut stream = TcpStream::connect(to).unwrap();
    stream.set_read_timeout(Some(Duration::from_secs(5))).unwrap();
    let len = u16::try_from(packet.len()).unwrap().to_be_bytes();
    stream.write_all(&[&len[..], packet].concat()).ok()?;
    // gdnsd closes connections that it does not answer.
    let _ = stream.shutdown(std::net::Shutdown::Write);
    let mut head = [0; 2];
    stream.read_exact(&mut head).ok()?;
    let mut answer = vec![0; usize::from(u16::from_be_bytes(head))];
    stream.read_exact(&mut answer).ok()?;
    Some(answer)
}

/// Number of allowed differences, and the differences that are not allowed.
#[derive(Default)]
struct Comparison {
    met: BTreeMap<&'static str, usize>,
    wrong: Vec<String>,
    alike: usize,
}

impl Comparison {
    fn judge(
        &mut self,
        packet: &[u8],
        transport: DnsTransport,
        ours: Option<Vec<u8>>,
        theirs: Option<Vec<u8>>,
    ) {
        let read = |answer: &Option<Vec<u8>>| {
            answer
                .as_ref()
                .map(|a| ParsedAnswer::from(a).unwrap_or_else(|| panic!("unreadable: {a:02x?}")))
        };
        let case = AnswerPair { packet, transport, ours: read(&ours), theirs: read(&theirs) };
        // Removes each allowed difference; the rest must be equal.
        let mut left = case.clone();
        let mut names = Vec::new();
        for one in ALLOWED {
            if (one.applies)(&left) {
                (one.remove)(&mut left);
                names.push(one.name);
            }
        }
        if left.ours == left.theirs {
            // Every server states another size for itself.
            self.alike += usize::from(names.iter().all(|name| *name == ALLOWED[0].name));
            names.into_iter().for_each(|name| *self.met.entry(name).or_default() += 1);
        } else {
            let brief = |r: &Option<ParsedAnswer>| {
                r.as_ref().map_or("silence".to_owned(), |r| {
                    format!(
                        "rcode {} aa {} tc {} rd {} other {} q {} sections {:?} opt {:?}",
                        r.rcode,
                        r.aa,
                        r.tc,
                        r.rd,
                        r.other_flags,
                        r.question.len(),
                        r.sections,
                        r.opt
                    )
                })
            };
            self.wrong.push(format!(
                "{transport:?} {packet:02x?}\n  ours   {}\n  theirs {}",
                brief(&case.ours),
                brief(&case.theirs)
            ));
        }
    }

    fn assert_only_allowed_differences(&self, what: &str) {
        if let Ok(path) = std::env::var("GDNSD_DIFFERENCES") {
            std::fs::write(format!("{path}.{what}"), self.wrong.join("\n")).unwrap();
        }
        let shown: Vec<_> = self.wrong.iter().take(8).cloned().collect();
        assert!(
            shown.is_empty(),
            "{what}: {} differences not allowed, {} alike, met {:?}\n{}",
            self.wrong.len(),
            self.alike,
            self.met,
            shown.join("\n")
        );
    }
}

/// Packets from a fixed seed, so that a run can be repeated.
fn generate(count: usize, seed: u8) -> Vec<Vec<u8>> {
    let rng = TestRng::from_seed(RngAlgorithm::ChaCha, &[seed; 32]);
    let mut runner = TestRunner::new_with_rng(Config::default(), rng);
    let packets = packets::nearly_valid();
    (0..count).map(|_| packets.new_tree(&mut runner).unwrap().current()).collect()
}

#[test]
fn raw_packets_are_answered_as_gdnsd_answers_them() {
    let pair = EdgeAndGdnsd::start();
    let mut verdict = Comparison::default();
    for packet in packets::malicious().into_iter().chain(generate(GENERATED, 1)) {
        verdict.judge(
            &packet,
            DnsTransport::Udp,
            pair.ours(&packet, DnsTransport::Udp),
            pair.theirs(&packet),
        );
    }
    verdict.assert_only_allowed_differences("UDP");
    assert!(
        verdict.alike > GENERATED / 3,
        "the packets should mostly be of a kind that both answer alike: {}",
        verdict.alike
    );
    let met_udp = verdict.met;

    let mut verdict = Comparison::default();
    for packet in
        packets::malicious().into_iter().chain(generate(GENERATED_TCP, 2)).filter(|p| p.len() >= 12)
    {
        verdict.judge(
            &packet,
            DnsTransport::Tcp,
            pair.ours(&packet, DnsTransport::Tcp),
            theirs_tcp(pair.gdnsd.address, &packet),
        );
    }
    verdict.assert_only_allowed_differences("TCP");
    let met = |name: &str| met_udp.contains_key(name) || verdict.met.contains_key(name);
    let stale: Vec<_> = ALLOWED.iter().map(|one| one.name).filter(|name| !met(name)).collect();
    assert!(stale.is_empty(), "allowed but never met, so to be taken off the list: {stale:?}");
}
