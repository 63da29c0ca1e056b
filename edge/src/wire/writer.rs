//! Writes an answer within a maximum size.
//!
//! A truncated answer has no records at all, so that no resolver takes a part of them for the
//! whole. Room for the OPT record is reserved from the start.

use super::ResponseCode;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AnswerSection {
    /// Records of the question.
    Answer,
    /// SOA record of a negative answer.
    Authority,
    /// Addresses of name servers; omitted when there is no room.
    Additional,
}

/// An answer being written. `out` contains nothing else.
#[derive(Debug)]
pub struct AnswerWriter<'b> {
    out: &'b mut Vec<u8>,
    limit_bytes: usize,
    question_end: usize,
    counts: [u16; 3],
    truncated: bool,
}

impl<'b> AnswerWriter<'b> {
    /// Begins an answer of at most `limit_bytes`, including an OPT record of `reserve_bytes`.
    /// `flags` are the third and fourth byte of the header, without the response code.
    pub fn new(
        out: &'b mut Vec<u8>,
        limit_bytes: usize,
        reserve_bytes: usize,
        id: u16,
        flags: [u8; 2],
        question: &[u8],
    ) -> Self {
        out.clear();
        out.extend_from_slice(&id.to_be_bytes());
        out.extend_from_slice(&flags);
        out.extend_from_slice(&[0, u8::from(!question.is_empty()), 0, 0, 0, 0, 0, 0]);
        out.extend_from_slice(question);
        let question_end = out.len();
        Self {
            out,
            limit_bytes: limit_bytes.saturating_sub(reserve_bytes),
            question_end,
            counts: [0; 3],
            truncated: false,
        }
    }

    /// Offset of the next record.
    pub fn position(&self) -> usize {
        self.out.len()
    }

    /// Appends a record whose owner is the name at offset `owner` (below 2¹⁴).
    pub fn record(
        &mut self,
        section: AnswerSection,
        owner: usize,
        rtype: u16,
        ttl_s: u32,
        data: &[u8],
    ) {
        let Ok(data_len) = u16::try_from(data.len()) else { return self.no_room(section) };
        if self.truncated {
            return;
        }
        if self.out.len() + 12 + data.len() > self.limit_bytes || owner > 0x3FFF {
            return self.no_room(section);
        }
        let pointer = 0xC000u16 | owner as u16;
        let mut fixed = [0u8; 12];
        fixed[..2].copy_from_slice(&pointer.to_be_bytes());
        fixed[2..4].copy_from_slice(&rtype.to_be_bytes());
        fixed[4..6].copy_from_slice(&super::class::IN.to_be_bytes());
        fixed[6..10].copy_from_slice(&ttl_s.to_be_bytes());
        fixed[10..12].copy_from_slice(&data_len.to_be_bytes());
        self.out.extend_from_slice(&fixed);
        self.out.extend_from_slice(data);
        self.counts[section as usize] += 1;
    }

    /// Sets the AA bit.
    pub(crate) fn set_authoritative(&mut self) {
        self.out[2] |= 0x04;
    }

    /// Appends a TXT record in class CHAOS.
    pub(crate) fn chaos_text(&mut self, data: &[u8]) {
        let class_at = self.out.len() + 4;
        self.record(AnswerSection::Answer, 12, super::rtype::TXT, 0, data);
        if let Some(class) = self.out.get_mut(class_at..class_at + 2) {
            class.copy_from_slice(&super::class::CH.to_be_bytes());
        }
    }

    /// Additional records are optional; any other missing record truncates the answer.
    fn no_room(&mut self, section: AnswerSection) {
        if section != AnswerSection::Additional {
            self.truncate();
        }
    }

    /// Removes all records and sets the TC bit.
    pub fn truncate(&mut self) {
        self.out.truncate(self.question_end);
        self.counts = [0; 3];
        self.truncated = true;
    }

    /// Whether records are missing.
    pub(crate) fn is_truncated(&self) -> bool {
        self.truncated
    }

    /// Completes the header and appends the OPT record.
    pub fn finish(mut self, rcode: ResponseCode, opt: Option<&[u8]>) {
        if let Some(opt) = opt {
            self.out.extend_from_slice(opt);
            self.counts[AnswerSection::Additional as usize] += 1;
        }
        if self.truncated {
            self.out[2] |= 0x02;
        }
        self.out[3] = (self.out[3] & 0xF0) | (rcode as u16 & 0x0F) as u8;
        for (i, count) in self.counts.iter().enumerate() {
            self.out[6 + 2 * i..8 + 2 * i].copy_from_slice(&count.to_be_bytes());
        }
    }
}
