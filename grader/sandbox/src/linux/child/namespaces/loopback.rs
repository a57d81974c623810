//! Brings up the loopback interface, which is down in a new network namespace. See `rtnetlink(7)`.

use std::io::{self, IoSlice, IoSliceMut};
use std::os::fd::AsRawFd;

use nix::sys::socket::{
    AddressFamily, MsgFlags, NetlinkAddr, SockFlag, SockProtocol, SockType, recvmsg, sendmsg,
    socket,
};

use crate::linux::child::error::{ChildError, Result};

/// The size of `struct nlmsghdr`, with which every netlink message begins.
const HEADER_BYTES: usize = 16;

/// Asks the kernel, over a netlink socket, to bring the loopback interface up, and waits for the
/// answer. The interface is down in a new network namespace.
pub(super) fn bring_up() -> Result<()> {
    let request = request();
    let netlink = socket(
        AddressFamily::Netlink,
        SockType::Raw,
        SockFlag::SOCK_CLOEXEC,
        SockProtocol::NetlinkRoute,
    )?;
    let fd = netlink.as_raw_fd();
    let kernel = NetlinkAddr::new(0, 0);
    sendmsg(
        fd,
        &[IoSlice::new(&request)],
        &[],
        MsgFlags::empty(),
        Some(&kernel),
    )?;

    let mut answer = [0_u8; 256];
    let mut buffers = [IoSliceMut::new(&mut answer)];
    let length = recvmsg::<NetlinkAddr>(fd, &mut buffers, None, MsgFlags::empty())?.bytes;

    // The kernel's acknowledgement holds zero, or a negated error number.
    match status_of(&answer[..length]) {
        Some(0) => Ok(()),
        Some(negated_errno) => Err(io::Error::from_raw_os_error(-negated_errno).into()),
        None => Err(ChildError::ShortNetlinkAnswer),
    }
}

/// Returns an `RTM_NEWLINK` request that sets `IFF_UP` on the loopback interface.
fn request() -> Vec<u8> {
    const REQUEST_BYTES: u32 = 32;
    const RTM_NEWLINK: u16 = 16;
    const NLM_F_REQUEST: u16 = 1;
    const NLM_F_ACK: u16 = 4;
    const LOOPBACK_INDEX: i32 = 1;
    const IFF_UP: u32 = 1;

    let mut message = Vec::new();

    // struct nlmsghdr: length, type, flags, and zeros for sequence and port.
    message.extend(REQUEST_BYTES.to_ne_bytes());
    message.extend(RTM_NEWLINK.to_ne_bytes());
    message.extend((NLM_F_REQUEST | NLM_F_ACK).to_ne_bytes());
    message.extend([0; 8]);

    // struct ifinfomsg: zeros for family, padding and type; then index, flags, which flags change.
    message.extend([0; 4]);
    message.extend(LOOPBACK_INDEX.to_ne_bytes());
    message.extend(IFF_UP.to_ne_bytes());
    message.extend(IFF_UP.to_ne_bytes());

    message
}

/// Returns the first field of the `struct nlmsgerr` after the header: zero, or a negated error
/// number.
fn status_of(answer: &[u8]) -> Option<i32> {
    let field = answer.get(HEADER_BYTES..)?.first_chunk()?;
    Some(i32::from_ne_bytes(*field))
}
