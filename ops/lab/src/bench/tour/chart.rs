//! The course of the sale as an SVG picture. Pure.

use super::figures::{SaleEvent, SaleSample};

/// Edges of the plot, in pixels. Events are named above it, and curves on its right.
const LEFT: f64 = 70.0;
const RIGHT: f64 = 720.0;
const TOP: f64 = 60.0;
const BOTTOM: f64 = 380.0;
const LINE_HEIGHT: f64 = 16.0;
/// Points of a curve besides its last: about one for two pixels.
const POINTS_MAX: usize = 320;
/// Steps of an axis.
const STEPS_MAX: f64 = 8.0;
const GREY: &str = "#555";

struct ChartCurve {
    name: &'static str,
    colour: &'static str,
    count: fn(&SaleSample) -> u64,
}

/// The colours are from Okabe and Ito's palette for colour-blind readers.
const CURVES: [ChartCurve; 6] = [
    ChartCurve { name: "people", colour: "#000", count: |it| it.arrived },
    ChartCurve { name: "accepted joins", colour: "#56b4e9", count: |it| it.joined },
    ChartCurve { name: "mails", colour: "#cc79a7", count: |it| it.mails },
    ChartCurve { name: "on waiting lists", colour: "#009e73", count: |it| it.listed },
    ChartCurve { name: "tickets on hold", colour: "#d55e00", count: |it| it.held },
    ChartCurve { name: "tickets sold", colour: "#0072b2", count: |it| it.sold },
];

/// The ends of both axes, each at least 1.
#[derive(Clone, Copy)]
struct ChartScale {
    end_s: f64,
    count_max: f64,
}

impl ChartScale {
    fn x(self, at_s: f64) -> f64 {
        LEFT + (RIGHT - LEFT) * (at_s / self.end_s).min(1.0)
    }

    fn y(self, count: f64) -> f64 {
        BOTTOM - (BOTTOM - TOP) * count / self.count_max
    }
}

/// Draws samples in the order of their times. The labels of events must contain no markup.
pub(super) fn draw(samples: &[SaleSample], events: &[SaleEvent], seats: u64) -> String {
    let counts = samples.iter().flat_map(|sample| CURVES.map(|curve| (curve.count)(sample)));
    let scale = ChartScale {
        end_s: samples.iter().map(|sample| sample.at_s).fold(1.0, f64::max),
        count_max: 1.05 * counts.fold(seats.max(1), u64::max) as f64,
    };
    let mut svg = String::from(
        "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 840 430' font-family='sans-serif' \
         font-size='13'>\n<title>The sale of a tour</title>\n\
         <rect width='840' height='430' fill='#fff'/>\n",
    );
    draw_axes(&mut svg, scale);
    draw_events(&mut svg, scale, events);

    let y = scale.y(seats as f64);
    svg += &format!("<path d='M{LEFT} {y:.1}H{RIGHT}' stroke='{GREY}' stroke-dasharray='6'/>\n");
    svg += &label(LEFT + 6.0, y - 5.0, "start", GREY, &format!("{seats} seats"));
    draw_curves(&mut svg, scale, samples);
    svg + "</svg>\n"
}

fn draw_axes(svg: &mut String, scale: ChartScale) {
    for count in ticks(scale.count_max) {
        let y = scale.y(count);
        *svg += &format!("<path d='M{LEFT} {y:.1}H{RIGHT}' stroke='#ddd'/>\n");
        *svg += &label(LEFT - 6.0, y + 4.0, "end", GREY, &count.to_string());
    }

    let (unit, unit_s) = if scale.end_s < 300.0 { ("seconds", 1.0) } else { ("minutes", 60.0) };
    for time in ticks(scale.end_s / unit_s) {
        *svg += &label(scale.x(time * unit_s), BOTTOM + 18.0, "middle", GREY, &time.to_string());
    }
    *svg += &label(scale.x(scale.end_s / 2.0), BOTTOM + 40.0, "middle", GREY, unit);
}

/// The labels use three rows in turn, because events may be close together.
fn draw_events(svg: &mut String, scale: ChartScale, events: &[SaleEvent]) {
    let mut events: Vec<&SaleEvent> = events.iter().collect();
    events.sort_by(|one, other| one.at_s.total_cmp(&other.at_s));
    for (index, event) in events.into_iter().enumerate() {
        let (x, y) = (scale.x(event.at_s), TOP - LINE_HEIGHT * (3 - index % 3) as f64);
        let end = scale.x(event.until_s.unwrap_or(event.at_s)).max(x + 1.0);
        *svg += &format!("<path d='M{x:.1} {y}V{BOTTOM}H{end:.1}V{y}' opacity='0.2'/>\n");
        *svg += &label(x + 4.0, y + 11.0, "start", GREY, &event.label);
    }
}

fn draw_curves(svg: &mut String, scale: ChartScale, samples: &[SaleSample]) {
    let Some(last) = samples.last() else { return };
    let mut curves = CURVES;
    curves.sort_by_key(|curve| (curve.count)(last));

    let mut label_y = f64::INFINITY;
    for ChartCurve { name, colour, count } in curves {
        let y = |sample: &SaleSample| scale.y(count(sample) as f64);
        let shown = samples.iter().step_by(samples.len().div_ceil(POINTS_MAX)).chain([last]);
        let points = shown.map(|sample| format!("{:.1},{:.1}", scale.x(sample.at_s), y(sample)));
        let points = points.collect::<Vec<String>>().join(" ");
        *svg += &format!(
            "<polyline fill='none' stroke='{colour}' stroke-width='2' points='{points}'/>\n"
        );

        label_y = y(last).min(label_y - LINE_HEIGHT);
        *svg += &label(RIGHT + 6.0, label_y + 4.0, "start", colour, name);
    }
}

fn label(x: f64, y: f64, anchor: &str, colour: &str, text: &str) -> String {
    format!("<text x='{x:.1}' y='{y:.1}' text-anchor='{anchor}' fill='{colour}'>{text}</text>\n")
}

/// Round whole numbers from 0 up to `end`.
fn ticks(end: f64) -> Vec<f64> {
    let mut steps = (0..19).flat_map(|power| [1_u64, 2, 5].map(|it| it * 10_u64.pow(power)));
    let step = steps.find(|step| *step as f64 * STEPS_MAX >= end).unwrap_or(u64::MAX);
    (0..=end as u64 / step).map(|index| (index * step) as f64).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn axes_have_few_round_numbers() {
        assert_eq!(ticks(1.05), [0.0, 1.0]);
        assert_eq!(ticks(17.0), [0.0, 5.0, 10.0, 15.0]);
        assert_eq!(ticks(4_100_000.0), [0.0, 1e6, 2e6, 3e6, 4e6]);
    }

    #[test]
    fn a_sale_of_any_length_gives_a_small_picture() {
        let events = [SaleEvent { at_s: 5.0, until_s: Some(65.0), label: "cut".to_owned() }];
        for (seconds, curves) in [(0_u64, 0), (1, 6), (7_200, 6)] {
            let sample = |sold: u64| SaleSample { at_s: sold as f64, sold, ..Default::default() };
            let samples: Vec<SaleSample> = (0..seconds).map(sample).collect();
            let svg = draw(&samples, &events, seconds);
            assert_eq!(svg.matches("<polyline").count(), curves);
            assert!(svg.len() < 30_000 && svg.contains(">cut<") && !svg.contains("NaN"), "{svg}");
        }
    }
}
