//! A set of seats as PostgreSQL's `int4multirange`, in its binary form: the number of ranges, then
//! each range with its size, its flags and its two bounds. Large sets are faster to read as
//! `packed_seats(column)`.

use region_api::{SeatRun, SeatSet};
use std::error::Error;
use tokio_postgres::types::{FromSql, IsNull, ToSql, Type, accepts, to_sql_checked};
use tokio_util::bytes::{Buf as _, BufMut as _, BytesMut};

/// The flags of `[lower, upper)`, the form in which PostgreSQL keeps every range of integers.
const LOWER_INCLUDED: u8 = 0x02;
const BOUND_BYTES: u32 = 4;
const RANGE_BYTES: u32 = 1 + 2 * (4 + BOUND_BYTES);

type ConversionError = Box<dyn Error + Sync + Send>;

/// A parameter or a column of the type `int4multirange`.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct SeatColumn(pub SeatSet);

impl SeatColumn {
    /// Appends the binary form of these runs. Seat numbers are far below 2^31.
    pub fn encode(runs: &[SeatRun], out: &mut BytesMut) {
        out.put_u32(runs.len() as u32);
        for run in runs {
            out.put_u32(RANGE_BYTES);
            out.put_u8(LOWER_INCLUDED);
            for bound in [run.first, run.end()] {
                out.put_u32(BOUND_BYTES);
                out.put_u32(bound);
            }
        }
    }
}

impl ToSql for SeatColumn {
    fn to_sql(&self, _: &Type, out: &mut BytesMut) -> Result<IsNull, ConversionError> {
        Self::encode(self.0.runs(), out);
        Ok(IsNull::No)
    }

    accepts!(INT4MULTI_RANGE);
    to_sql_checked!();
}

impl FromSql<'_> for SeatColumn {
    fn from_sql(sql_type: &Type, mut raw: &[u8]) -> Result<Self, ConversionError> {
        if *sql_type == Type::INT8_ARRAY {
            return Ok(Self(
                Vec::<i64>::from_sql(sql_type, raw)?.into_iter().map(unpack_run).collect(),
            ));
        }
        let ranges = raw.try_get_u32()?;
        let runs = (0..ranges).map(|_| read_run(&mut raw));
        Ok(Self(runs.collect::<Result<_, _>>()?))
    }

    accepts!(INT4MULTI_RANGE, INT8_ARRAY);
}

fn unpack_run(packed: i64) -> SeatRun {
    let (first, end) = ((packed >> 32) as u32, packed as u32);
    SeatRun::new(first, end.saturating_sub(first))
}

fn read_run(raw: &mut &[u8]) -> Result<SeatRun, ConversionError> {
    if (raw.try_get_u32()?, raw.try_get_u8()?) != (RANGE_BYTES, LOWER_INCLUDED) {
        return Err("a range of seats has no end".into());
    }
    let mut bound = || -> Result<u32, ConversionError> {
        raw.try_get_u32()?;
        Ok(raw.try_get_i32()?.try_into()?)
    };
    let (first, end) = (bound()?, bound()?);
    Ok(SeatRun::new(first, end.saturating_sub(first)))
}
