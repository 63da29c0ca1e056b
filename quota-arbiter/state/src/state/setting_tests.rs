//! Each row of the table of settings in the log and in snapshots.

#[path = "../../../../api/region/tests/setting_changes.rs"]
mod setting_changes;

use arbiter_raft::raft::StateMachine as _;
use region_api::wire::ConcertDefinition;

use super::{
    ReplicatedState,
    draw_tests::{BEFORE, apply, entry},
};
use crate::{
    format_version::read_version,
    log_entry::{LogFeature, OperatorCommand, VERSION},
};
use setting_changes::{SettingChange, setting_changes};

#[test]
fn every_setting_is_read_again_from_entries_and_snapshots_of_its_format() {
    for SettingChange { setting, before, after } in setting_changes() {
        let (mut state, concert) = (ReplicatedState::default(), "may".parse().unwrap());
        let put = |it| OperatorCommand::PutConcert { concert, definition: Box::new(it) };
        let format = before.format_version().max(setting.format);
        assert!(apply(&mut state, BEFORE, put(before)));
        assert!(apply(&mut state, BEFORE, put(after.clone())), "{}", setting.name);
        assert_eq!(read_version(&entry(BEFORE, put(after.clone()))).unwrap(), format);
        assert_eq!(read_version(&state.snapshot()).unwrap(), format);

        let mut restarted = ReplicatedState::default();
        restarted.restore(&state.snapshot()).unwrap();
        assert_eq!(restarted.concert(&concert).unwrap().definition, after);
    }
}

#[test]
fn the_next_format_also_waits_for_all_servers() {
    assert_eq!(LogFeature::of_format(ConcertDefinition::BASE_FORMAT), None);
    for format in ConcertDefinition::BASE_FORMAT + 1..=VERSION + 1 {
        let feature = LogFeature::of_format(format).unwrap();
        assert_eq!((feature.version(), feature.reaches_nodes()), (format, true));
    }
}
