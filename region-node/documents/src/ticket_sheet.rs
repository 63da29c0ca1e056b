//! Draws a ticket on a page of a PDF file: A4 for printers, with letters large enough for a phone
//! that shows the whole width.
//!
//! Pure. Lengths are in points (1/72 inch), from the top left corner.

use krilla::color::rgb;
use krilla::geom::{Path, PathBuilder, Transform};
use krilla::paint::{Fill, FillRule, Paint, Stroke, StrokeDash};
use krilla::surface::Surface;
use std::ops::RangeInclusive;
use std::sync::Arc;

use crate::pdf_text::{GlyphCluster, ShapedText};
use crate::qr_symbol::QrSymbol;

pub(crate) const PAGE_WIDTH: f32 = 595.0;
pub(crate) const PAGE_HEIGHT: f32 = 842.0;
const MARGIN: f32 = 42.0;
/// Space between the ticket's edge and its content.
const PADDING: f32 = 26.0;
const TEXT_WIDTH: f32 = PAGE_WIDTH - 2.0 * (MARGIN + PADDING);
/// Side of the QR code with its border: 10 cm, half the width of a phone's screen.
const CODE_SIDE: f32 = 300.0;
/// White border around a QR code, in modules: scanners need it.
pub(crate) const QUIET_ZONE: usize = 4;
/// Space below each text.
const BLOCK_GAP: f32 = 12.0;
/// Height of the lower part: the QR code and a line below it.
const CODE_PANEL_HEIGHT: f32 = CODE_SIDE + 2.0 * PADDING + 28.0;
/// With this much text above the code, the ticket fills the page.
const UPPER_TEXT_HEIGHT_MAX: f32 =
    PAGE_HEIGHT - 2.0 * (MARGIN + PADDING) - CODE_PANEL_HEIGHT + BLOCK_GAP;
const CORNER_RADIUS: f32 = 14.0;

// The colours of a sold ticket on the pages.
const INK: RedGreenBlue = [0x16, 0x18, 0x1d];
const SOLD: RedGreenBlue = [0xae, 0xe9, 0xbf];
const ENDED: RedGreenBlue = [0xe7, 0xe9, 0xee];
const WHITE: RedGreenBlue = [0xff; 3];
const BLACK: RedGreenBlue = [0; 3];

type RedGreenBlue = [u8; 3];

/// The content of a sheet. Empty texts take no space.
pub(crate) struct TicketSheet<'a> {
    /// Such as "Ticket 1 of 2".
    pub(crate) number: ShapedText,
    pub(crate) order: &'a OrderTexts,
    /// Tier and category, with the price that was paid.
    pub(crate) tier: ShapedText,
    /// Section, row and seat.
    pub(crate) seat: ShapedText,
    /// How many people a wheelchair space admits, and where they sit.
    pub(crate) companions: ShapedText,
    /// What the holder shows at the door.
    pub(crate) proof: ShapedText,
    /// The name on the ticket.
    pub(crate) name: ShapedText,
    pub(crate) admission: TicketAdmission,
}

/// The texts that all tickets of an order share.
pub(crate) struct OrderTexts {
    pub(crate) title: ShapedText,
    pub(crate) order_number: ShapedText,
    /// Stands below the ticket.
    pub(crate) seller: ShapedText,
    pub(crate) day: ShapedText,
    pub(crate) address: ShapedText,
    pub(crate) venue: ShapedText,
}

/// The lower part of a ticket.
pub(crate) enum TicketAdmission {
    /// A code to show at the door, and what to do with it.
    Code { code: Arc<QrSymbol>, how_to_use: ShapedText },
    /// Why the ticket admits nobody.
    Refused(ShapedText),
}

/// Lines of one size.
struct TextBlock<'a> {
    text: &'a ShapedText,
    lines: Vec<&'a [GlyphCluster]>,
    size: f32,
}

impl<'a> TextBlock<'a> {
    fn new(text: &'a ShapedText, size: f32) -> Self {
        Self { text, lines: text.break_lines(TEXT_WIDTH / size), size }
    }

    /// Chooses the largest of these sizes at which the text is at most this high and its words stay
    /// whole, or else the smallest.
    fn fit(text: &'a ShapedText, sizes: RangeInclusive<f32>, height: f32) -> Self {
        let mut block = Self::new(text, *sizes.end());
        while block.size > *sizes.start()
            && (block.lines_height() > height || block.size * text.word_width_max() > TEXT_WIDTH)
        {
            block.shrink();
        }
        block
    }

    fn shrink(&mut self) {
        *self = Self::new(self.text, self.size * 0.94);
    }

    fn lines_height(&self) -> f32 {
        self.lines.len() as f32 * self.size * self.text.line_height()
    }

    /// Height with the space below it.
    fn height(&self) -> f32 {
        if self.lines.is_empty() { 0.0 } else { self.lines_height() + BLOCK_GAP }
    }

    fn draw(&self, surface: &mut Surface<'_>, left: f32, top: f32) {
        let (column, line_height) = (left..PAGE_WIDTH - left, self.size * self.text.line_height());
        for (index, line) in self.lines.iter().enumerate() {
            let baseline = top + index as f32 * line_height + self.size;
            self.text.draw_line(surface, line, &column, baseline, self.size, &paint(INK));
        }
    }
}

impl TicketSheet<'_> {
    /// The texts of the upper part. None is cut: the highest shrinks until all fit.
    fn upper_blocks(&self, height_max: f32) -> [TextBlock<'_>; 11] {
        let OrderTexts { title, day, venue, .. } = self.order;
        let mut blocks = [
            TextBlock::new(&self.number, 20.0),
            TextBlock::fit(title, 22.0..=46.0, 110.0),
            TextBlock::fit(day, 18.0..=22.0, 34.0),
            TextBlock::fit(venue, 16.0..=22.0, 50.0),
            TextBlock::fit(&self.order.address, 12.0..=16.0, 44.0),
            TextBlock::fit(&self.tier, 16.0..=22.0, 44.0),
            TextBlock::fit(&self.seat, 18.0..=28.0, 48.0),
            TextBlock::fit(&self.companions, 12.0..=16.0, 44.0),
            TextBlock::fit(&self.proof, 14.0..=18.0, 34.0),
            TextBlock::fit(&self.name, 16.0..=22.0, 34.0),
            TextBlock::fit(&self.order.order_number, 10.0..=14.0, 22.0),
        ];
        while blocks.iter().map(TextBlock::height).sum::<f32>() > height_max
            && let Some(highest) = blocks.iter_mut().max_by_key(|block| block.height() as u32)
        {
            highest.shrink();
        }
        blocks
    }

    /// Draws the ticket on an empty page.
    pub(crate) fn draw(&self, surface: &mut Surface<'_>) {
        let seller = TextBlock::fit(&self.order.seller, 6.0..=12.0, 34.0);
        let blocks = self.upper_blocks(UPPER_TEXT_HEIGHT_MAX - seller.lines_height());
        let text_height: f32 = blocks.iter().map(TextBlock::height).sum();
        let perforation = MARGIN + 2.0 * PADDING + text_height - BLOCK_GAP;
        let (lower_height, color) = match &self.admission {
            TicketAdmission::Code { .. } => (CODE_PANEL_HEIGHT, SOLD),
            TicketAdmission::Refused(_) => (80.0, ENDED),
        };
        let width = PAGE_WIDTH - 2.0 * MARGIN;
        fill(surface, color, panel(MARGIN, MARGIN, width, perforation - MARGIN, CORNER_RADIUS));
        fill(surface, color, panel(MARGIN, perforation, width, lower_height, CORNER_RADIUS));
        draw_perforation(surface, perforation);
        seller.draw(surface, MARGIN + PADDING, perforation + lower_height + BLOCK_GAP);
        let mut top = MARGIN + PADDING;
        for block in &blocks {
            block.draw(surface, MARGIN + PADDING, top);
            top += block.height();
        }
        let top = perforation + PADDING;
        match &self.admission {
            TicketAdmission::Code { code, how_to_use } => {
                let left = (PAGE_WIDTH - CODE_SIDE) / 2.0;
                draw_code(surface, code, left, top);
                let hint = TextBlock::fit(how_to_use, 14.0..=18.0, 30.0);
                let is_short = how_to_use.break_lines(CODE_SIDE / hint.size).len() == 1;
                let left = if is_short { left } else { MARGIN + PADDING };
                hint.draw(surface, left, top + CODE_SIDE + BLOCK_GAP);
            }
            TicketAdmission::Refused(why) => {
                TextBlock::fit(why, 16.0..=22.0, 34.0).draw(surface, MARGIN + PADDING, top);
            }
        }
    }
}

fn paint([red, green, blue]: RedGreenBlue) -> Paint {
    rgb::Color::new(red, green, blue).into()
}

fn fill(surface: &mut Surface<'_>, color: RedGreenBlue, path: Option<Path>) {
    let Some(path) = path else { return };
    surface.set_stroke(None);
    surface.set_fill(Some(Fill { paint: paint(color), ..Fill::default() }));
    surface.draw_path(&path);
}

/// A rectangle with round corners.
fn panel(left: f32, top: f32, width: f32, height: f32, radius: f32) -> Option<Path> {
    // Distance of the control points with which a Bézier curve is closest to a quarter circle.
    let bend = radius * (1.0 - 0.552_285);
    let (right, bottom) = (left + width, top + height);
    let mut path = PathBuilder::new();
    path.move_to(left + radius, top);
    path.line_to(right - radius, top);
    path.cubic_to(right - bend, top, right, top + bend, right, top + radius);
    path.line_to(right, bottom - radius);
    path.cubic_to(right, bottom - bend, right - bend, bottom, right - radius, bottom);
    path.line_to(left + radius, bottom);
    path.cubic_to(left + bend, bottom, left, bottom - bend, left, bottom - radius);
    path.line_to(left, top + radius);
    path.cubic_to(left, top + bend, left + bend, top, left + radius, top);
    path.close();
    path.finish()
}

/// The dotted line between the two parts of a ticket.
fn draw_perforation(surface: &mut Surface<'_>, y: f32) {
    let mut path = PathBuilder::new();
    path.move_to(MARGIN + CORNER_RADIUS, y);
    path.line_to(PAGE_WIDTH - MARGIN - CORNER_RADIUS, y);
    let Some(path) = path.finish() else { return };
    surface.set_fill(None);
    surface.set_stroke(Some(Stroke {
        paint: paint(WHITE),
        width: 4.0,
        dash: Some(StrokeDash { array: vec![4.0, 5.0], offset: 0.0 }),
        ..Stroke::default()
    }));
    surface.draw_path(&path);
    surface.set_stroke(None);
}

/// Draws the outlines of the dark modules as one path, so that viewers show no gaps.
fn draw_code(surface: &mut Surface<'_>, code: &QrSymbol, left: f32, top: f32) {
    fill(surface, WHITE, panel(left, top, CODE_SIDE, CODE_SIDE, 8.0));

    // The path counts in modules, because whole numbers are quicker to write and to compress.
    let place = |modules: usize| (modules + QUIET_ZONE) as f32;
    let mut path = PathBuilder::new();
    for outline in code.outlines() {
        let [x, y] = outline[0];
        path.move_to(place(x), place(y));
        for &[x, y] in &outline[1..] {
            path.line_to(place(x), place(y));
        }
        path.close();
    }
    let Some(path) = path.finish() else { return };

    let module = CODE_SIDE / (code.width + 2 * QUIET_ZONE) as f32;
    surface.push_transform(&Transform::from_row(module, 0.0, 0.0, module, left, top));
    surface.set_fill(Some(Fill {
        paint: paint(BLACK),
        rule: FillRule::EvenOdd,
        ..Fill::default()
    }));
    surface.draw_path(&path);
    surface.pop();
}
