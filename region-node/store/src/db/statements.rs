//! Registry of the SQL statements on large tables, each with the indexes that it must use.
//!
//! Every statement on a table that grows with the number of buyers is declared with
//! [`statements!`]. `tests/plans.rs` prepares all of them on databases with outdated statistics and
//! compares the plans with `finds`. It also searches the source for undeclared statements.

use tokio_postgres::types::Type;

/// A statement that is prepared once per connection.
#[derive(Debug, Clone, Copy)]
pub struct SaleStatement {
    /// Name of the constant.
    pub name: &'static str,
    /// SQL text.
    pub sql: &'static str,
    /// How the statement finds rows in large tables: `index(columns of the condition)` in any
    /// order, or only the table's name if it reads the whole table.
    pub finds: &'static [&'static str],
    /// The columns that its row type reads. Empty without a row type.
    pub columns: &'static [RowColumn],
}

/// A field of a row type.
#[derive(Debug, Clone, Copy)]
pub struct RowColumn {
    /// Name of the field and of its column.
    pub name: &'static str,
    /// Whether the field can be read from a column of this type.
    pub accepts: fn(&Type) -> bool,
}

/// Declares statements: `NAME finds ["index(columns)", …] = "SELECT …";`
///
/// `returns SomeRow { column: Type, … }` before the `=` also declares that struct, with
/// `SomeRow::read(&row)`. Further statements name it without the fields. `tests/plans.rs` compares
/// the fields with the prepared columns, but cannot see which of them can be NULL.
#[macro_export]
macro_rules! statements {
    (@columns) => { &[] };
    (@columns $row:ident) => { $row::COLUMNS };
    (@row $row:ident) => {};
    (@row $row:ident { $($(#[$doc:meta])* $field:ident: $type:ty),+ $(,)? }) => {
        pub(crate) struct $row {
            $($(#[$doc])* pub(crate) $field: $type,)+
        }

        impl $row {
            pub(crate) const COLUMNS: &[$crate::db::statements::RowColumn] = &[$(
                $crate::db::statements::RowColumn {
                    name: stringify!($field),
                    accepts: <$type as ::tokio_postgres::types::FromSql>::accepts,
                }
            ),+];

            pub(crate) fn read(row: &::tokio_postgres::Row) -> Self {
                Self { $($field: row.get(stringify!($field)),)+ }
            }
        }
    };
    ($(
        $(#[$doc:meta])* $name:ident finds [$($found:literal),* $(,)?]
        $(returns $row:ident $({ $($fields:tt)+ })?)? = $sql:expr;
    )+) => {
        $(
            /// A declared statement.
            $(#[$doc])*
            #[allow(unreachable_pub, reason = "other crates prepare only some statements")]
            pub const $name: $crate::db::statements::SaleStatement =
                $crate::db::statements::SaleStatement {
                    name: stringify!($name),
                    sql: $sql,
                    finds: &[$($found),*],
                    columns: $crate::statements!(@columns $($row)?),
                };
            $($crate::statements!(@row $row $({ $($fields)+ })?);)?
        )+
        /// The statements of this module.
        pub(crate) const STATEMENTS: &[$crate::db::statements::SaleStatement] =
            &[$($name),+];
    };
}
pub use statements;

/// Turns a query about the concert `$1` into one about an array of concerts, which is much cheaper
/// than one for each. The last column of each row is the id of its concert.
pub fn for_each_concert(sql: &str) -> String {
    // `OFFSET 0` makes PostgreSQL run the query for each concert, with its usual plan.
    format!(
        "SELECT found.*, asked.id AS asked_id FROM unnest($1::integer[]) asked (id)
         CROSS JOIN LATERAL ({} OFFSET 0) found",
        sql.replace("$1", "asked.id")
    )
}
