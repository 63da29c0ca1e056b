//! The geometry of seat maps.

use region_api::seat_map::{MapPoint, MapProjection, SeatBlock, SeatPlan};
use region_api::{SeatMap, limits};

fn map_of(rows: impl IntoIterator<Item = Vec<(i32, i32)>>, stage: Option<(i32, i32)>) -> SeatMap {
    let point = |(x, y)| MapPoint { x, y };
    let block = |(row, seats): (usize, Vec<(i32, i32)>)| {
        let names = (0..seats.len()).map(|name| name.to_string()).collect();
        let points: Vec<_> = seats.into_iter().map(point).collect();
        SeatBlock::new(String::new(), row.to_string(), names, &points)
    };
    let blocks = rows.into_iter().enumerate().map(block).collect();
    SeatMap::new(&SeatPlan { stage: stage.map(point), ..SeatPlan::new(blocks) }).unwrap()
}

/// Rings around a pitch, each with 50 blocks of 20 seats.
fn stadium(rings: u32) -> SeatMap {
    let seat = |ring: u32, step: u32| {
        let angle = f64::from(step) / 1_100.0 * std::f64::consts::TAU;
        let radius = f64::from(6_000 + ring * 60);
        ((radius * 1.3 * angle.cos()) as i32, (radius * angle.sin()) as i32)
    };
    let block = |at: u32| (0..20).map(|step| seat(at / 50, at % 50 * 22 + step)).collect();
    map_of((0..rings * 50).map(block), Some((0, 0)))
}

#[test]
fn a_straight_run_is_one_line_and_a_bent_one_has_its_corner() {
    let straight = vec![(0, 0), (10, 0), (20, 0), (30, 0)];
    let map = map_of([straight, vec![(0, 10), (10, 20), (20, 10)]], None);
    let projection = MapProjection::new(&map, 500).unwrap();
    assert_eq!((projection.height, projection.seat_width), (120, 23));
    assert_eq!(projection.lines(&map, map.seats()), "m205 30h90m-90 30l30 30l30-30");
    assert_eq!(projection.lines(&map, &"1-2,6".parse().unwrap()), "m235 30h30m-30 60h0");
    assert_eq!(projection.dots(&map, &"1-2".parse().unwrap()), "m235 30h0m30 0h0");
}

#[test]
fn every_hall_fits_its_picture_and_its_stage_covers_no_seat_at_the_edge() {
    let rows = || (0..8).map(|row| (0..40).map(|seat| (seat * 10, row * 12)).collect());
    let far = limits::MAP_COORDINATE_MAX as i32;
    let mut maps = [(200, 0), (200, 84), (0, 40), (390, 40), (200, -5_000)]
        .map(|stage| map_of(rows(), Some(stage)))
        .to_vec();
    maps.push(map_of([vec![(5, 5)]], Some((5, 5))));
    maps.push(map_of([vec![(-far, -far)], vec![(far, far)]], Some((-far, far))));
    for map in maps {
        let projection = &map.sketch().unwrap().projection;
        let (seats, stage) = (projection.bounds(&map, map.seats()), projection.stage.unwrap());
        let ranges = [seats.unwrap(), stage]
            .map(|area| (area.x..=area.x + area.width, area.y..=area.y + area.height));
        for (x, y) in &ranges {
            assert!(*x.start() >= 0 && *x.end() <= projection.width as i32, "{projection:?}");
            assert!(*y.start() >= 0 && *y.end() <= projection.height as i32, "{projection:?}");
        }
        let mut points = map.seats().runs().iter().flat_map(|run| projection.points(&map, *run));
        let (x, y) = &ranges[1];
        assert!(!points.any(|at| x.contains(&at.x) && y.contains(&at.y)), "{projection:?}");
    }
}

#[test]
fn the_sketch_of_a_stadium_is_small_and_keeps_its_pitch_free() {
    let map = stadium(30);
    let sketch = map.sketch().unwrap();
    assert!((1_000..=limits::SKETCH_MAX_BYTES).contains(&sketch.path.len()), "{}", sketch.path);
    let widths = sketch.path.split('h').skip(1).map(|rest| rest.split('m').next().unwrap());
    let widest = widths.map(|width| width.parse::<u32>().unwrap()).max().unwrap();
    assert!(widest < sketch.projection.width * 3 / 4, "{}", sketch.path);
}

#[test]
fn a_map_without_coordinates_has_no_sketch() {
    let block = SeatBlock::new(String::new(), "A".into(), vec!["1".into()], &[]);
    assert_eq!(SeatMap::new(&SeatPlan::new(vec![block])).unwrap().sketch(), None);
}
