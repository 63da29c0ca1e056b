//! A hall is stored in the console, and the poster of its concert reaches all regions.

use super::office::{ConsoleClient, Office};
use crate::support::{run_ops, run_ops_json};
use harness::TestCluster;
use image::codecs::png::{CompressionType, FilterType, PngEncoder};
use image::{ExtendedColorType, ImageEncoder as _};
use region_api::{PictureId, PictureSize};
use tests::{raw_http, wait_until};

const HALL: &str = "section,Reihe,seat\n<b>Box</b>,A,1\n<b>Box</b>,A,2\n<b>Box</b>,B,1\n";

pub(super) async fn run(office: &mut Office) {
    let (cluster, console) = (&office.cluster, office.log_in("programme").await);
    let hall = store_hall(&console).await;
    let create = format!(
        "concert create poster --seat-map {hall} --tier A=all@20.00EUR --venue Boathouse \
         --opens 2047-01-01T10:00Z --yes"
    );
    run_ops_json(cluster, &Vec::from_iter(create.split(' '))).await;

    let list = run_ops_json(cluster, &["seats", "list"]).await;
    let listed = list["seat_maps"].as_array().unwrap().iter().find(|it| it["seat_map"] == hall);
    assert!(listed.is_some_and(|it| it["seats"] == 3 && it["concerts"] == 1), "{list}");
    console.get("/console/halls").await.assert_shows(200, &format!("Boathouse ({})", &hall[..6]));

    name_hall(cluster, &console, &hall).await;
    refuse_large_files(&console).await;

    let id = upload_poster(cluster).await;
    check_regions(cluster, id).await;
    let shown = console.get(&format!("/console{}", id.path(PictureSize::Full))).await;
    assert_eq!(PictureId::of(&shown.bytes), id);
}

/// Returns the id of the map.
async fn store_hall(console: &ConsoleClient) -> String {
    let (path, file) = ("/console/halls", ("hall", "boathouse.csv", HALL.as_bytes()));
    let refused = console.upload(path, &[("stage", "1,2")], file).await;
    refused.assert_shows(400, "name it with the column name row=NAME");
    assert_eq!(refused.field("stage"), "1,2");

    let preview = console.upload(path, &[("columns", "row=Reihe\r\n")], file).await;
    preview.assert_shows(200, "3 seats in 2 rows");
    let map =
        preview.field("map").replace("&#34;", "\"").replace("&#60;", "<").replace("&#62;", ">");
    let id = region_api::SeatMapId::of(map.as_bytes()).to_string();
    assert_eq!(console.get(&format!("{path}/{id}")).await.status, 404);

    let stored = console.post(path, &[("map", map.as_str())]).await;
    let page = console.get(&stored.location).await;
    page.assert_shows(200, &format!("/console/new-concert?hall={id}"));
    assert!(!page.text.contains("<b>Box"), "{}", page.text);
    id
}

async fn name_hall(cluster: &TestCluster, console: &ConsoleClient, hall: &str) {
    run_ops_json(cluster, &["seats", "name", hall, "<i>Old</i> Boathouse"]).await;
    for path in ["/console/halls", "/console/new-concert"] {
        console.get(path).await.assert_shows(200, "&#60;i&#62;Old&#60;/i&#62; Boathouse");
    }

    let map = r#"{"version":1,"blocks":[{"row":"Z","seats":[1,1,4]}]}"#;
    let taken = [("map", map), ("name", "<i>old</i> boathouse")];
    console.post("/console/halls", &taken).await.assert_shows(400, "another hall has this name");
    let other = format!("/console/halls/{}", region_api::SeatMapId::of(map.as_bytes()));
    assert_eq!(console.post(&other, &[("name", "Loft")]).await.location, other);
    assert_eq!(console.get(&other).await.field("name"), "Loft");
}

async fn refuse_large_files(console: &ConsoleClient) {
    let (large, new) = (vec![0; 20 << 20], "/console/new-concert");
    let refused =
        console.upload("/console/halls", &[("name", "Dome")], ("hall", "a", &large)).await;
    refused.assert_shows(400, "is larger than 16 MiB");
    assert_eq!(refused.field("name"), "Dome");

    let base = console.get(new).await.field("base").replace("&#34;", "\"");
    let texts = [("base", base.as_str()), ("venue", "Dome")];
    let refused = console.upload(new, &texts, ("poster", "a.jpg", &large)).await;
    refused.assert_shows(400, "<p class=\"mistake\">The file is larger than 10 MiB");
    refused.assert_shows(400, "value=\"Dome\"");
}

async fn upload_poster(cluster: &TestCluster) -> PictureId {
    let file = tempfile::NamedTempFile::new().unwrap();
    let change = ["concert", "change", "poster", "--picture", file.path().to_str().unwrap()];
    for (content, cause) in [
        (b"<svg/>".to_vec(), "is an SVG file"),
        (b"0".repeat((10 << 20) + 1), "is larger than 10 MiB"),
    ] {
        std::fs::write(file.path(), content).unwrap();
        let output = run_ops(cluster, &change).await;
        let said = String::from_utf8_lossy(&output.stderr);
        assert!(output.status.code() == Some(2) && said.contains(cause), "{said}");
    }
    let unknown = PictureId::of(b"unknown").to_string();
    let output = run_ops(cluster, &["concert", "change", "poster", "--picture", &unknown]).await;
    assert!(String::from_utf8_lossy(&output.stderr).contains("no region has"), "{output:?}");

    let pixels = Vec::from_iter((0..7_200_u32).map(|at| (at / 30) as u8)).repeat(1_120);
    let mut png = Vec::new();
    PngEncoder::new_with_quality(&mut png, CompressionType::Uncompressed, FilterType::NoFilter)
        .write_image(&pixels, 2_400, 1_120, ExtendedColorType::Rgb8)
        .unwrap();
    assert!(png.len() > 8_000_000);
    std::fs::write(file.path(), png).unwrap();

    let arbiters = cluster.operator().unwrap();
    let before = arbiters.download("/v1/backup").await.unwrap().len();
    let changed = run_ops_json(cluster, &change).await;
    let after = arbiters.download("/v1/backup").await.unwrap().len();
    assert!(after < before + 1_000, "the backup grew from {before} to {after} bytes");
    changed["picture"].as_str().unwrap().parse().unwrap()
}

async fn check_regions(cluster: &TestCluster, id: PictureId) {
    let path = id.path(PictureSize::Full);
    for region in &cluster.regions {
        let get = async |path: &str| raw_http::ask(region.node.public, "GET", path, &[], b"").await;
        wait_until("the region has the picture", async || get(&path).await.status == 200).await;
        let (full, small) = (get(&path).await, get(&id.path(PictureSize::Small)).await);
        assert_eq!((PictureId::of(&full.body), small.status), (id, 200));
        assert!(small.body.len() < full.body.len() && full.body.len() <= 250_000);
        assert!(full.header("cache-control").unwrap().ends_with("immutable"));

        let unknown = PictureId::of(b"unknown").path(PictureSize::Full);
        assert_eq!(get(&unknown).await.status, 404);
        let source = format!("src=\"{}\"", id.path(PictureSize::Small));
        let is_shown = async || get("/concerts/poster").await.text().contains(&source);
        wait_until("the page shows the picture", is_shown).await;
    }
}
