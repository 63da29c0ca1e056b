//! A set of seats as PostgreSQL's `int4multirange`, in its binary form: the number of ranges, then
//! each range with its size, its flags and its two bounds.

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

impl ToSql for SeatColumn {
    fn to_sql(&self, _: &Type, out: &mut BytesMut) -> Result<IsNull, ConversionError> {
        out.put_u32(self.0.runs().len().try_into()?);
        for run in self.0.runs() {
            out.put_u32(RANGE_BYTES);
            out.put_u8(LOWER_INCLUDED);
            for bound in [run.first, run.end()] {
                out.put_u32(BOUND_BYTES);
                out.put_i32(bound.try_into()?);
            }
        }
        Ok(IsNull::No)
    }

    accepts!(INT4MULTI_RANGE);
    to_sql_checked!();
}

impl FromSql<'_> for SeatColumn {
    fn from_sql(_: &Type, mut raw: &[u8]) -> Result<Self, ConversionError> {
        let ranges = raw.try_get_u32()?;
        let runs = (0..ranges).map(|_| read_run(&mut raw));
        Ok(Self(runs.collect::<Result<_, _>>()?))
    }

    accepts!(INT4MULTI_RANGE);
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
