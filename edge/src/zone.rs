//! The served zone. All records are encoded once, when the configuration is read.

use std::collections::HashMap;
use std::net::IpAddr;
use std::str::FromStr;

use hickory_proto::rr::{RData, RecordType};
use hickory_proto::serialize::binary::{BinEncodable, BinEncoder};

use crate::config::{RegionConfig, ZoneConfig};
use crate::limits::ZONE_NAMES_MAX;
use crate::wire::{DomainName, DomainNameError, QueryName, rtype};

/// All records of one type at one name.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RecordSet {
    /// Record type.
    pub rtype: u16,
    /// Time to live in seconds.
    pub ttl_s: u32,
    /// Contents in wire format, names uncompressed.
    pub data: Vec<Box<[u8]>>,
}

/// Records of one name.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ZoneNode {
    /// Fixed records.
    pub sets: Vec<RecordSet>,
    /// Whether A, AAAA and HTTPS records come from the chosen region.
    pub dynamic: bool,
}

impl ZoneNode {
    /// The fixed records of a type.
    pub fn set(&self, rtype: u16) -> Option<&RecordSet> {
        self.sets.iter().find(|set| set.rtype == rtype)
    }
}

/// Result of looking up a name.
#[derive(Debug)]
pub enum ZoneLookup<'z> {
    /// The name lies outside the zone.
    Outside,
    /// The zone has no such name.
    Missing,
    /// The name exists, perhaps only as the parent of others.
    Here(&'z ZoneNode),
}

/// The zone has a bad name or record.
#[derive(Debug, thiserror::Error)]
pub enum ZoneError {
    /// A domain name is malformed.
    #[error(transparent)]
    Name(#[from] DomainNameError),
    /// A record lies outside the zone.
    #[error("{0} is not in the zone {1}")]
    Outside(String, String),
    /// A record's type or content is malformed.
    #[error("record {name} {rtype}: {why}")]
    Record {
        /// Owner.
        name: String,
        /// Type as configured.
        rtype: String,
        /// Reason.
        why: String,
    },
    /// The records contradict each other.
    #[error("{0}")]
    Whole(String),
}

#[derive(Clone, Debug)]
pub struct ServedZone {
    apex: DomainName,
    names: HashMap<Box<[u8]>, ZoneNode, foldhash::fast::RandomState>,
    soa: RecordSet,
    negative_ttl_s: u32,
}

impl ServedZone {
    /// Builds the zone.
    ///
    /// # Errors
    /// [`ZoneError`] with the first bad record.
    pub fn build(config: &ZoneConfig, regions: &[RegionConfig]) -> Result<Self, ZoneError> {
        let apex = DomainName::parse(&config.name)?;
        let soa = soa(config)?;
        let mut zone = Self {
            names: HashMap::default(),
            // The same time to live in positive and negative answers (RFC 2308 §3).
            soa: RecordSet {
                rtype: rtype::SOA,
                ttl_s: config.ttl_s.min(config.negative_ttl_s),
                data: vec![soa],
            },
            negative_ttl_s: config.negative_ttl_s.min(config.ttl_s),
            apex: apex.clone(),
        };
        let top = zone.node(&apex)?;
        top.sets.push(RecordSet { rtype: rtype::SOA, ttl_s: config.ttl_s, data: Vec::new() });
        zone.add_nameservers(config)?;
        for record in &config.records {
            let owner = zone.owner(&record.name)?;
            let (rtype, data) = encode_record(&owner, &record.rtype, &record.data)?;
            zone.add(&owner, rtype, record.ttl_s.unwrap_or(config.ttl_s), data)?;
        }
        if config.region_names {
            for region in regions {
                let owner = zone.owner(&region.name)?;
                for address in &region.addresses {
                    zone.add_address(&owner, config.ttl_s, *address)?;
                }
            }
        }
        let sale_names = if config.sale_names.is_empty() {
            vec!["@".to_owned()]
        } else {
            config.sale_names.clone()
        };
        for name in &sale_names {
            let owner = zone.owner(name)?;
            zone.node(&owner)?.dynamic = true;
        }
        zone.finish()
    }

    /// Domain name of the zone.
    pub(crate) fn apex(&self) -> &DomainName {
        &self.apex
    }

    /// The SOA record, and its time to live in negative answers in seconds (RFC 2308 §3).
    pub fn soa(&self) -> (&RecordSet, u32) {
        (&self.soa, self.negative_ttl_s)
    }

    /// Looks up a name in wire format and lower case.
    pub fn find(&self, name: &[u8]) -> ZoneLookup<'_> {
        if let Some(node) = self.names.get(name) {
            return ZoneLookup::Here(node);
        }
        let mut rest = name;
        while let Some((&len, tail)) = rest.split_first() {
            if rest == self.apex.wire() {
                return ZoneLookup::Missing;
            }
            rest = if len == 0 { &[] } else { tail.get(usize::from(len)..).unwrap_or_default() };
        }
        ZoneLookup::Outside
    }

    /// Offset of the zone's own name within `name`, which lies in the zone.
    pub(crate) fn apex_offset(&self, name: &QueryName) -> usize {
        name.wire().len().saturating_sub(self.apex.wire().len())
    }

    /// Parses an owner name of the configuration.
    fn owner(&self, text: &str) -> Result<DomainName, ZoneError> {
        let name = match text {
            "@" => self.apex.clone(),
            _ if text.ends_with('.') => DomainName::parse(text)?,
            _ => {
                // "sale.example" without a final dot usually means the absolute name. Accepted if
                // that name is in the zone.
                let absolute = DomainName::parse(text)?;
                if absolute.is_under(&self.apex) {
                    absolute
                } else {
                    DomainName::parse(&format!("{text}.{}", self.apex))?
                }
            }
        };
        if name.is_under(&self.apex) {
            Ok(name)
        } else {
            Err(ZoneError::Outside(text.to_owned(), self.apex.to_string()))
        }
    }

    /// Returns the node of a name and creates it and its parents if necessary. Empty parents make
    /// sure that they are not answered with NXDOMAIN.
    fn node(&mut self, name: &DomainName) -> Result<&mut ZoneNode, ZoneError> {
        let mut above = name.parent();
        while let Some(name) = above.filter(|n| n.is_under(&self.apex)) {
            self.names.entry(name.wire().into()).or_default();
            above = name.parent();
        }
        if self.names.len() >= ZONE_NAMES_MAX {
            return Err(ZoneError::Whole(format!("more than {ZONE_NAMES_MAX} names")));
        }
        Ok(self.names.entry(name.wire().into()).or_default())
    }

    fn add(
        &mut self,
        owner: &DomainName,
        rtype: u16,
        ttl_s: u32,
        data: Box<[u8]>,
    ) -> Result<(), ZoneError> {
        let node = self.node(owner)?;
        match node.sets.iter_mut().find(|set| set.rtype == rtype) {
            Some(set) if set.data.contains(&data) => {}
            Some(set) => set.data.push(data),
            None => node.sets.push(RecordSet { rtype, ttl_s, data: vec![data] }),
        }
        Ok(())
    }

    fn add_address(
        &mut self,
        owner: &DomainName,
        ttl_s: u32,
        address: IpAddr,
    ) -> Result<(), ZoneError> {
        match address {
            IpAddr::V4(v4) => self.add(owner, rtype::A, ttl_s, v4.octets().into()),
            IpAddr::V6(v6) => self.add(owner, rtype::AAAA, ttl_s, v6.octets().into()),
        }
    }

    fn add_nameservers(&mut self, config: &ZoneConfig) -> Result<(), ZoneError> {
        if config.nameservers.is_empty() {
            return Err(ZoneError::Whole("a zone needs a name server".to_owned()));
        }
        let apex = self.apex.clone();
        for server in &config.nameservers {
            let name = DomainName::parse(&server.name)?;
            self.add(&apex, rtype::NS, config.ttl_s, name.wire().into())?;
            if !name.is_under(&apex) {
                continue;
            }
            if server.addresses.is_empty() {
                return Err(ZoneError::Whole(format!(
                    "name server {name} lies in the zone and needs addresses"
                )));
            }
            for address in &server.addresses {
                self.add_address(&name, config.ttl_s, *address)?;
            }
        }
        Ok(())
    }

    /// Checks rules across records: an alias is the only record of its name, and not at the apex
    /// (RFC 1034 §3.6.2, RFC 2181 §10.1).
    fn finish(mut self) -> Result<Self, ZoneError> {
        for (wire, node) in &self.names {
            let alias = node.set(rtype::CNAME);
            let alone = node.sets.len() == 1
                && !node.dynamic
                && alias.is_none_or(|set| set.data.len() == 1);
            if alias.is_some() && !alone {
                return Err(ZoneError::Whole(format!(
                    "{:?}: an alias (CNAME) stands alone",
                    String::from_utf8_lossy(wire)
                )));
            }
            let address = |t| node.set(t).is_some();
            if node.dynamic && (address(rtype::A) || address(rtype::AAAA) || address(rtype::HTTPS))
            {
                return Err(ZoneError::Whole(format!(
                    "{:?}: a sale's name gets its addresses from the regions, not from records",
                    String::from_utf8_lossy(wire)
                )));
            }
        }
        let soa = self.soa.clone();
        if let Some(set) = self
            .names
            .get_mut(self.apex.wire())
            .and_then(|n| n.sets.iter_mut().find(|s| s.rtype == rtype::SOA))
        {
            *set = soa;
        }
        Ok(self)
    }
}

fn soa(config: &ZoneConfig) -> Result<Box<[u8]>, ZoneError> {
    let primary = config
        .nameservers
        .first()
        .ok_or_else(|| ZoneError::Whole("a zone needs a name server".to_owned()))?;
    let mut data = DomainName::parse(&primary.name)?.wire().to_vec();
    data.extend_from_slice(DomainName::parse(&config.contact)?.wire());
    let [refresh, retry, expire] = config.times_s;
    for number in [config.serial, refresh, retry, expire, config.negative_ttl_s] {
        data.extend_from_slice(&number.to_be_bytes());
    }
    Ok(data.into_boxed_slice())
}

/// Encodes a record's content with uncompressed names, since its position in an answer is not known
/// yet.
fn encode_record(
    owner: &DomainName,
    rtype: &str,
    text: &str,
) -> Result<(u16, Box<[u8]>), ZoneError> {
    let wrong =
        |why: String| ZoneError::Record { name: owner.to_string(), rtype: rtype.to_owned(), why };
    let kind = RecordType::from_str(rtype).map_err(|e| wrong(e.to_string()))?;
    if matches!(kind, RecordType::SOA | RecordType::NS | RecordType::ANAME) {
        return Err(wrong(
            "SOA and NS come from the zone's own keys; there are no delegations".to_owned(),
        ));
    }
    let data = RData::try_from_str(kind, text).map_err(|e| wrong(e.to_string()))?;
    let mut bytes = Vec::new();
    let mut encoder = BinEncoder::new(&mut bytes);
    encoder.set_canonical_form(true);
    data.emit(&mut encoder).map_err(|e| wrong(e.to_string()))?;
    if bytes.len() > 4096 {
        return Err(wrong("over 4,096 octets".to_owned()));
    }
    Ok((u16::from(kind), bytes.into_boxed_slice()))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn build(toml: &str) -> Result<ServedZone, ZoneError> {
        let server = "{name='ns1.sale.test', addresses=['192.0.2.1']}";
        let base = format!("name = 'sale.test'\nnameservers = [{server}]\ncontact='h.sale.test'\n");
        ServedZone::build(&toml::from_str(&format!("{base}{toml}")).unwrap(), &[])
    }

    fn wire(name: &str) -> DomainName {
        DomainName::parse(name).unwrap()
    }

    #[test]
    fn names_inside_outside_and_without_records_are_told_apart() {
        let zone = build("[[record]]\nname='a.b'\ntype='TXT'\ndata='\"x\"'").unwrap();
        let find = |name: &str| zone.find(wire(name).wire());
        assert!(
            matches!(find("a.b.sale.test"), ZoneLookup::Here(n) if n.set(rtype::TXT).is_some())
        );
        assert!(matches!(find("b.sale.test"), ZoneLookup::Here(n) if n.sets.is_empty()));
        assert!(matches!(zone.find(wire("c.sale.test").wire()), ZoneLookup::Missing));
        assert!(matches!(zone.find(wire("test").wire()), ZoneLookup::Outside));
        assert!(matches!(zone.find(wire("wholesale.test").wire()), ZoneLookup::Outside));
        assert!(matches!(zone.find(wire("sale.test").wire()), ZoneLookup::Here(n) if n.dynamic));
    }

    #[test]
    fn records_are_encoded_without_compression() {
        let zone = build("[[record]]\nname='@'\ntype='MX'\ndata='10 Mail.Sale.Test.'").unwrap();
        let ZoneLookup::Here(apex) = zone.find(wire("sale.test").wire()) else { panic!("no apex") };
        assert_eq!(&*apex.set(rtype::MX).unwrap().data[0], b"\x00\x0a\x04mail\x04sale\x04test\x00");
    }

    mod rtype {
        pub(super) use super::super::rtype::*;
        pub(super) const MX: u16 = 15;
    }

    #[test]
    fn zones_that_cannot_be_served_are_refused() {
        for (toml, says) in [
            ("[[record]]\nname='x.'\ntype='A'\ndata='192.0.2.1'", "not in the zone"),
            ("[[record]]\nname='x'\ntype='A'\ndata='nonsense'", "record x.sale.test. A"),
            ("[[record]]\nname='x'\ntype='NOPE'\ndata='1'", "record x.sale.test. NOPE"),
            ("[[record]]\nname='@'\ntype='A'\ndata='192.0.2.1'", "from the regions"),
            ("[[record]]\nname='@'\ntype='CNAME'\ndata='a.'", "stands alone"),
            ("[[record]]\nname='*'\ntype='A'\ndata='192.0.2.1'", "no wildcards"),
        ] {
            let error = build(toml).unwrap_err().to_string();
            assert!(error.contains(says), "{error}");
        }
    }
}
