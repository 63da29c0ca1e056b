//! Tests of a release that need running servers: its stored data, and the JSON fields of answers.
//!
//! [`sale`] lets the programs of a release write a data set. [`upgrade`] opens it with the current
//! programs and sells on. [`answers`] sends requests to a cluster on that data set.
//! [`legacy`] converts the data set of release afaddab.

mod answers;
mod clock;
mod draws;
mod features;
mod legacy;
mod office;
mod programme;
mod requests;
mod sale;
mod stored_cluster;
mod upgrade;

use crate::release::{Recording, Release};
use clock::{OPENED_AT_S, WRITTEN_AT_S, run_at, run_isolated_at};

#[test]
fn the_data_of_every_release_opens_and_the_sale_goes_on() {
    let test = "data::the_data_of_every_release_opens_and_the_sale_goes_on";
    for release in Release::all() {
        run_at(OPENED_AT_S, test, &release.name, upgrade::check(&release));
    }
}

#[test]
fn answers_keep_the_json_fields_of_the_last_release() {
    let test = "data::answers_keep_the_json_fields_of_the_last_release";
    let release = Release::last();
    run_at(OPENED_AT_S, test, &release.name, answers::check(&release));
}

#[test]
fn a_cluster_of_afaddab_is_converted_and_sells_out() {
    let test = "data::a_cluster_of_afaddab_is_converted_and_sells_out";
    run_isolated_at(OPENED_AT_S, test, "upgrade", legacy::check());
}

#[test]
#[ignore = "tests/releases/add.sh runs it"]
fn record_data_and_answers() {
    let test = "data::record_data_and_answers";
    let release = Recording::from_environment().release;
    run_at(WRITTEN_AT_S, test, "data", sale::record(&release));
    run_at(OPENED_AT_S, test, "answers", answers::record(&release));
}
