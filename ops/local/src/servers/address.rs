//! Loopback addresses and ports that no other process uses.

use super::LocalServerError;
use std::io::ErrorKind;
use std::net::{Ipv4Addr, TcpListener, UdpSocket};
use std::ops::Range;
use std::sync::{Mutex, PoisonError};

/// Below the ports that Linux gives to connections and to listeners on port 0, so that none of
/// these takes the port of a server that has not started yet, or is restarting.
const OWN_PORTS: Range<u16> = 12_000..24_000;
/// Below those ports too.
const SHARED_PORTS: Range<u16> = 24_000..25_000;

/// Returns a loopback address that belongs to this process alone, derived from its pid. A pid has
/// at most 22 bits, and 127.64.0.0/10 has 22 free ones.
///
/// On a shared address, two test processes could be given the same free port.
pub fn own_address() -> Ipv4Addr {
    let [_, high, middle, low] = std::process::id().to_be_bytes();
    Ipv4Addr::new(127, 64 | (high & 0x3f), middle, low)
}

/// Returns three loopback addresses that belong to this process alone, to simulate several
/// machines. The first one is [`own_address`].
pub fn own_addresses() -> [Ipv4Addr; 3] {
    let [_, second, third, fourth] = own_address().octets();
    [64, 128, 192].map(|block| Ipv4Addr::new(127, block | (second & 0x3f), third, fourth))
}

/// Returns a port of `address` that is free for TCP and UDP. Never returns the same port twice,
/// because its first owner may not be listening yet.
///
/// Pass 127.0.0.1 only for a server that cannot listen on [`own_address`] alone. Such a port is
/// free for TCP only.
pub fn free_port(address: Ipv4Addr) -> Result<u16, LocalServerError> {
    if address == Ipv4Addr::LOCALHOST {
        return reserve_shared_port();
    }

    static UNUSED: Mutex<Range<u16>> = Mutex::new(OWN_PORTS);
    let failed = || LocalServerError::io(format!("binding a port on {address}"));
    for port in &mut *UNUSED.lock().unwrap_or_else(PoisonError::into_inner) {
        match TcpListener::bind((address, port)).and_then(|_| UdpSocket::bind((address, port))) {
            Ok(_) => return Ok(port),
            Err(error) if error.kind() == ErrorKind::AddrInUse => {}
            Err(error) => return Err(failed()(error)),
        }
    }
    Err(failed()(ErrorKind::AddrInUse.into()))
}

/// The UDP port with the same number is the lock between processes, and stays bound until this one
/// ends.
fn reserve_shared_port() -> Result<u16, LocalServerError> {
    for port in SHARED_PORTS {
        let address = (Ipv4Addr::LOCALHOST, port);
        if let Ok(lock) = UdpSocket::bind(address)
            && TcpListener::bind(address).is_ok()
        {
            std::mem::forget(lock);
            return Ok(port);
        }
    }
    Err(LocalServerError::io("reserving a port on 127.0.0.1")(ErrorKind::AddrInUse.into()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeSet;

    #[test]
    fn no_listener_on_port_0_can_get_a_port_that_was_given_out() {
        let range = std::fs::read_to_string("/proc/sys/net/ipv4/ip_local_port_range").unwrap();
        let lowest: u16 = range.split_whitespace().next().unwrap().parse().unwrap();
        assert!(free_port(own_address()).unwrap() < lowest);
    }

    #[test]
    fn a_port_of_the_shared_address_stays_reserved() {
        let ports = [(); 2].map(|()| free_port(Ipv4Addr::LOCALHOST).unwrap());
        assert!(ports[0] != ports[1] && ports.iter().all(|port| SHARED_PORTS.contains(port)));
    }

    #[test]
    fn own_address_is_loopback_and_outside_the_cluster_s_addresses() {
        let address = own_address();
        assert!(address.is_loopback());
        assert!((64..128).contains(&address.octets()[1]));
        let ports: BTreeSet<u16> = (0..300).map(|_| free_port(address).unwrap()).collect();
        assert!(ports.len() == 300 && !ports.contains(&0));
        let [first, second, third] = own_addresses();
        assert!(first == address && first != second && second != third && first != third);
        assert!(
            [second, third].iter().all(|other| other.is_loopback() && other.octets()[1] >= 128)
        );
    }
}
