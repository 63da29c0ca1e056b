//! Lines of coloured text, and numbers as people read them. Pure.

use std::fmt;
use unicode_width::{UnicodeWidthChar as _, UnicodeWidthStr as _};

/// Meaning of a text's colour. The words must be clear without it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum TextTone {
    Plain,
    Faint,
    Strong,
    Good,
    Warning,
    Urgent,
}

/// One line of the screen. Never contains control characters.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct TextLine(pub(super) Vec<(TextTone, String)>);

impl TextLine {
    pub(super) fn new(tone: TextTone, text: impl AsRef<str>) -> Self {
        Self::default().and(tone, text)
    }

    /// Appends a text. Titles come from operators, and must not control the terminal.
    pub(super) fn and(mut self, tone: TextTone, text: impl AsRef<str>) -> Self {
        self.0.push((tone, text.as_ref().replace(char::is_control, " ")));
        self
    }

    /// Removes what is beyond this width.
    pub(super) fn cut(mut self, mut columns: usize) -> Self {
        for (_, text) in &mut self.0 {
            *text = shorten(text, columns);
            columns = columns.saturating_sub(text.width());
        }
        self
    }
}

/// Without colours.
impl fmt::Display for TextLine {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.0.iter().map(|(_, text)| text.as_str()).collect::<String>().trim_end())
    }
}

fn shorten(text: &str, columns: usize) -> String {
    if text.width() <= columns {
        return text.to_owned();
    }
    let Some(mut room) = columns.checked_sub(1) else { return String::new() };
    let fits = |letter: &char| {
        let left = room.checked_sub(letter.width().unwrap_or(0));
        room = left.unwrap_or(0);
        left.is_some()
    };
    text.chars().take_while(fits).chain(['…']).collect()
}

/// Shortens or pads a text to exactly this width.
pub(super) fn to_width(text: &str, columns: usize) -> String {
    let text = shorten(&text.replace(char::is_control, " "), columns);
    let padding = " ".repeat(columns.saturating_sub(text.width()));
    text + &padding
}

/// Breaks a text between words. Each line is indented by two columns.
pub(super) fn wrap(tone: TextTone, text: &str, columns: usize) -> Vec<TextLine> {
    let mut lines: Vec<String> = Vec::new();
    for word in text.split_whitespace() {
        match lines.last_mut().filter(|line| line.width() + 1 + word.width() <= columns) {
            Some(line) => line.extend([" ", word]),
            None => lines.push(format!("  {word}")),
        }
    }
    lines.into_iter().map(|line| TextLine::new(tone, line)).collect()
}

/// `41,200`
pub(super) fn count_text(number: u64) -> String {
    match number / 1_000 {
        0 => number.to_string(),
        thousands => format!("{},{:03}", count_text(thousands), number % 1_000),
    }
}

/// Events per second, with a decimal if there are few.
pub(super) fn rate_text(per_s: f64) -> String {
    match (0.05..9.95).contains(&per_s) {
        true => format!("{per_s:.1}"),
        false => count_text(per_s.round() as u64),
    }
}

/// Rounds seconds up, as the console does.
pub(super) fn duration_text(ms: u64) -> String {
    match ms.div_ceil(1_000) {
        seconds @ ..120 => format!("{seconds} s"),
        seconds @ ..7_200 => format!("{} min", seconds / 60),
        seconds => format!("{} h", seconds / 3_600),
    }
}
