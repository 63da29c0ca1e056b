//! `seller.colour`, and its contrast as WCAG 2.2 defines it ("contrast ratio", "relative
//! luminance").

use serde::Deserialize;
use std::fmt;

use crate::limits::COLOUR_CONTRAST_MIN;

const WHITE: SellerColour = SellerColour([0xff; 3]);
const BLACK: SellerColour = SellerColour([0; 3]);

/// A colour such as `#d6336c` that stands out on light and on dark pages.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(try_from = "String")]
pub struct SellerColour([u8; 3]);

impl SellerColour {
    /// `--page` of both colour schemes in `buyer.css`, and the colour that contrasts most with it.
    pub const PAGES: [(&str, Self, Self); 2] =
        [("light", WHITE, BLACK), ("dark", Self([0x10, 0x12, 0x17]), WHITE)];

    /// The colour for text on this one. White or black always has a contrast above 4.5.
    pub fn text_colour(self) -> Self {
        if self.contrast(WHITE) >= self.contrast(BLACK) { WHITE } else { BLACK }
    }

    /// Reads `#rgb` or `#rrggbb`, whatever its contrast.
    pub fn parse(text: &str) -> Option<Self> {
        let digits = text.strip_prefix('#')?.chars().map(|digit| Some(digit.to_digit(16)? as u8));
        match digits.collect::<Option<Vec<u8>>>()?[..] {
            [red, green, blue] => Some(Self([red * 17, green * 17, blue * 17])),
            [a, b, c, d, e, f] => Some(Self([a * 16 + b, c * 16 + d, e * 16 + f])),
            _ => None,
        }
    }

    fn luminance(self) -> f64 {
        let [red, green, blue] = self.0.map(|part| {
            let part = f64::from(part) / 255.0;
            if part <= 0.04045 { part / 12.92 } else { ((part + 0.055) / 1.055).powf(2.4) }
        });
        0.2126 * red + 0.7152 * green + 0.0722 * blue
    }

    /// From 1 for equal colours to 21 for black and white.
    pub fn contrast(self, other: Self) -> f64 {
        let ratio = (self.luminance() + 0.05) / (other.luminance() + 0.05);
        ratio.max(1.0 / ratio)
    }

    /// The first colour on the way to `goal` that has enough contrast on `page`.
    fn nearest_visible(self, page: Self, goal: Self) -> Self {
        let mix = |percent: u16| {
            Self(std::array::from_fn(|index| {
                let (own, other) = (u16::from(self.0[index]), u16::from(goal.0[index]));
                ((own * (100 - percent) + other * percent) / 100) as u8
            }))
        };
        (1..100).map(mix).find(|mix| mix.contrast(page) >= COLOUR_CONTRAST_MIN).unwrap_or(goal)
    }
}

impl TryFrom<String> for SellerColour {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        let colour =
            Self::parse(&text).ok_or_else(|| format!("{text:?} is no colour such as #d6336c"))?;
        for (scheme, page, opposite) in Self::PAGES {
            let contrast = colour.contrast(page);
            if contrast < COLOUR_CONTRAST_MIN {
                // Rounded down, so that a refused ratio never reads as the required one.
                let shown = (contrast * 100.0).floor() / 100.0;
                let nearest = colour.nearest_visible(page, opposite);
                return Err(format!(
                    "{colour} has a contrast of {shown:.2} to 1 on {scheme} pages ({page}), and \
                     needs {COLOUR_CONTRAST_MIN} to 1: try {nearest}"
                ));
            }
        }
        Ok(colour)
    }
}

impl fmt::Display for SellerColour {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let [red, green, blue] = self.0;
        write!(f, "#{red:02x}{green:02x}{blue:02x}")
    }
}
