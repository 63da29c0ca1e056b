//! The mistakes in a form, and the translation of a definition's errors into the form's fields and
//! words.

use common::http::Refusal;
use region_api::InvalidField;

use super::values::{FormRow, FormValues, RowList};

/// Parts of the checks' messages, and the form's words for them. They are replaced in this order.
const WORDS: [(&str, &str); 13] = [
    ("a tier's admits_from", "the day of a tier"),
    ("draw.entry_opens_at", "the opening of the draw's entry"),
    ("card needs save_card", "a saved card needs the tick “Entries need a card”"),
    ("unless sale_closes_at is set", "unless the sale has an end of its own"),
    ("needs starts_at", "needs the start of the concert"),
    ("starts_at", "the start of the concert"),
    ("ends_at", "the end of the concert"),
    ("identity needs max_per_identity", "needs a limit of tickets per identity document"),
    ("twice wait_ms", "twice the draw's wait"),
    ("wait_ms, per and save_card", "wait, unit and rule for cards"),
    ("an offset such as -07:00", "an offset such as UTC-7"),
    ("2031-06-12 20:00 or 2031-06-12T20:00-07:00", "2031-06-12 20:00"),
    (
        "are unallocated; ask the regions to return tickets first",
        "are not with a region. An administrator can take \
         unsold ones back with `quota move`",
    ),
];

/// The mistakes in the order in which they were found: at most one for each field.
#[derive(Debug, Default, PartialEq)]
pub(super) struct FormMistakes(pub(super) Vec<FormMistake>);

#[derive(Debug, PartialEq)]
pub(super) struct FormMistake {
    /// Empty if the mistake is in no single field.
    pub(super) field: String,
    /// A sentence.
    pub(super) text: String,
}

impl FormMistakes {
    /// The log keeps a refusal as text, which begins with the field or the pool if there is one.
    pub(super) fn of_refusal(refusal: &Refusal, values: &FormValues) -> Self {
        let mut mistakes = Self::default();
        let (subject, message) = refusal.detail().split_once(": ").unwrap_or_default();
        // An import puts the concert's name first.
        let of_import =
            message.strip_suffix("; nothing was saved").and_then(|it| it.split_once(": "));
        let (subject, message) = of_import.unwrap_or((subject, message));
        let tiers = values.rows(&RowList::tiers());
        let tier = subject.split_once('/').and_then(|(_, name)| {
            tiers.iter().find(|tier| values.text(&tier.field("name")) == name)
        });

        if let Some(tier) = tier {
            mistakes.add(&tier.field("total"), &format!("cannot change to this number: {message}"));
        } else if refusal.detail().starts_with("another arbiter leads") {
            let message = "another arbiter leads now, and only the leader can save. Open the \
                           console in a new tab, and enter your changes there";
            mistakes.add("", message);
        } else if subject.is_empty() || subject.contains(' ') || message.ends_with("may be saved") {
            mistakes.add("", refusal.detail().trim_end_matches("; others may be saved"));
        } else {
            mistakes.add_invalid(&InvalidField::new(subject, message), values);
        }
        mistakes
    }

    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(super) fn at(&self, field: &str) -> Option<&str> {
        self.0.iter().find(|it| it.field == field).map(|it| it.text.as_str())
    }

    /// Adds a message that is in the form's words already.
    pub(super) fn add(&mut self, field: &str, message: &str) {
        if field.is_empty() || self.at(field).is_none() {
            let mut letters = message.chars();
            let first = letters.next().map(|letter| letter.to_ascii_uppercase());
            let text = first.into_iter().chain(letters).chain(['.']).collect();
            self.0.push(FormMistake { field: field.to_owned(), text });
        }
    }

    /// Adds the message of a parser or a check.
    pub(super) fn add_reworded(&mut self, field: &str, message: &str, values: &FormValues) {
        if let Some((_, highest)) = message.split_once(" minor units (") {
            return self.add(field, &format!("must be at most {}", highest.trim_end_matches(')')));
        }
        let opening = match values.is_filled("presale_opens_at") {
            true => "the opening of the presale",
            false => "the opening of the sale",
        };
        let message = message.replace("sale_opens_at", opening);
        self.add(field, &WORDS.iter().fold(message, |text, (from, to)| text.replace(from, to)));
    }

    /// Adds an error about the definition that `values` give.
    pub(super) fn add_invalid(&mut self, error: &InvalidField, values: &FormValues) {
        let InvalidField { field: path, message } = error;
        let subject = match path.as_str() {
            "tiers" => "the tiers",
            "passes" => "the passes",
            "codes" => "the codes",
            "personal_codes" => "the personal codes",
            "draw" => "the draw",
            _ => path,
        };
        match field_of(path, values) {
            Some(field) => self.add_reworded(&field, message, values),
            None => self.add_reworded("", &format!("{subject}: {message}"), values),
        }
    }
}

/// The field for a path such as `tiers[0].prices[1].amount`.
fn field_of(path: &str, values: &FormValues) -> Option<String> {
    if let Some((code, rest)) = row_of(path, "codes", &RowList::codes(), values) {
        return Some(code.field(if rest == "limit" { rest } else { "text" }));
    }
    if let Some((series, rest)) = row_of(path, "personal_codes", &RowList::series(), values) {
        return Some(series.field(if rest == "count" { rest } else { "name" }));
    }
    if let Some((class, rest)) = row_of(path, "classes", &RowList::classes(), values) {
        return Some(class.field(if rest == "class" { "name" } else { rest }));
    }
    let pass = row_of(path, "passes", &RowList::passes(), values);
    let Some((tier, rest)) = pass.or(row_of(path, "tiers", &RowList::tiers(), values)) else {
        let field = match path {
            "public_opens_at" => "sale_opens_at",
            "sale_opens_at" if values.is_filled("presale_opens_at") => "presale_opens_at",
            "seat_map" => "hall",
            "tiers" | "passes" | "codes" | "personal_codes" | "draw" => return None,
            _ if path.starts_with("stops") => "stops",
            _ if path.starts_with("draw.") || path.starts_with("gate.") => {
                return Some(path.replace('.', "-"));
            }
            _ if path.contains(['.', ' ']) => return None,
            _ => path,
        };
        return Some(field.to_owned());
    };

    let categories = RowList::categories(&tier);
    let (row, rest) = row_of(rest, "prices", &categories, values).unwrap_or((tier, rest));
    Some(match rest {
        "price.currency" => "currency".to_owned(),
        "price.amount" | "amount" => row.field("price"),
        "tier" => row.field("name"),
        "takes" => row.opens(values.rows(&RowList::tiers()).first()?),
        "prices" => values.rows(&categories).last()?.field("title"),
        _ => row.field(rest),
    })
}

/// Splits `name[index].rest` into the row at that index and the rest.
fn row_of<'a>(
    path: &'a str,
    name: &str,
    list: &RowList,
    values: &FormValues,
) -> Option<(FormRow, &'a str)> {
    let (index, rest) = path.strip_prefix(name)?.strip_prefix('[')?.split_once("].")?;
    Some((values.rows(list).into_iter().nth(index.parse().ok()?)?, rest))
}
