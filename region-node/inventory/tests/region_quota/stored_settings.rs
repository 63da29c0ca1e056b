//! Each row of the table of settings in a region's database.

#[path = "../../../../api/region/tests/setting_changes.rs"]
mod setting_changes;

use arbiter_api::ConcertOrder;
use region_api::ConcertName;
use region_api::wire::ConcertDefinition;
use serde_json::{Value, json};
use store::{concerts, holder};

use super::sql::{RegionDatabase, definition};
use setting_changes::{SettingChange, setting_changes};

#[tokio::test]
async fn every_setting_is_stored_and_changes_after_the_sale_only_if_its_row_says_so() {
    let RegionDatabase { db, .. } = &RegionDatabase::new("east").await;
    for (number, SettingChange { setting, before, after }) in setting_changes().enumerate() {
        let name = ConcertName::new(&format!("concert-{number}")).unwrap();
        let [before, after] = [before, after].map(|it| ConcertDefinition { concert: None, ..it });
        let check = |row: &concerts::ConcertRow, expected: &ConcertDefinition| {
            assert_eq!(setting.value(&row.definition), setting.value(expected), "{}", setting.name);
            assert_eq!(row.definition.personal_codes, expected.personal_codes);
        };

        let order = ConcertOrder::new(name.as_str().parse().unwrap(), after.clone());
        holder::insert_concerts(db, &[order], 4, "arbiters").await.unwrap();
        check(&concerts::load(db, &name).await.unwrap().unwrap(), &after);

        for (old, new) in [(&after, &before), (&before, &after)] {
            let row = concerts::set_details(db, &name, new, "ann").await.unwrap();
            check(&row, if setting.changes_after_sale() { new } else { old });
            for definition in [old, new] {
                let row = concerts::define(db, &name, definition, 4, 1, "ann").await.unwrap();
                check(&row, definition);
            }
        }
    }
}

#[tokio::test]
async fn a_setting_of_a_later_release_is_kept_and_counts_as_no_change() {
    let RegionDatabase { db, .. } = &RegionDatabase::new("east").await;
    let name = ConcertName::new("may").unwrap();
    let mut wanted = ConcertDefinition { concert: None, ..definition(&[5]) };
    let first = concerts::define(db, &name, &wanted, 4, 1, "ann").await.unwrap();
    let later = json!({"of_a_later_release": true});
    db.execute("UPDATE concert SET settings = $1", &[&later]).await.unwrap();
    assert_eq!(concerts::define(db, &name, &wanted, 4, 1, "ann").await.unwrap(), first);
    assert_eq!(concerts::set_details(db, &name, &wanted, "ann").await.unwrap(), first);

    wanted.title = "During the sale".to_owned();
    concerts::define(db, &name, &wanted, 4, 1, "ann").await.unwrap();
    wanted.title = "After the sale".to_owned();
    concerts::set_details(db, &name, &wanted, "ann").await.unwrap();
    let rows = db.query("SELECT settings FROM concert WHERE concert = 'may'", &[]).await.unwrap();
    assert_eq!(rows[0].get::<_, Value>(0), later);
}
