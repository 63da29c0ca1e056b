//! Each row of the table of settings in the form.

#[path = "../../../../../api/region/tests/setting_changes.rs"]
mod setting_changes;

use askama::Template as _;

use super::{
    form::ConcertForm,
    layout::ConcertFormPage,
    mistakes::FormMistakes,
    reader::FormReader,
    values::{FormValues, field_name},
};
use setting_changes::{SettingChange, setting_changes};

#[test]
fn every_setting_has_a_field_that_changes_it_and_after_the_sale_only_if_its_row_says_so() {
    for SettingChange { setting, before, after } in setting_changes() {
        let page =
            ConcertFormPage::new(&ConcertForm::edit(after.clone()), &FormMistakes::default(), "");
        let field = field_name(setting).replace("translations", "language-0-title");
        let label = format!("<label for=\"{field}\">");
        assert_eq!(page.render().unwrap().matches(&label).count(), 1, "{label}");

        for (old, new) in [(&before, &after), (&after, &before)] {
            let form =
                ConcertForm { values: FormValues::of(new), ..ConcertForm::edit(old.clone()) };
            let mut reader = FormReader::new(&form);
            assert_eq!(reader.read(false), *new, "{}", setting.name);
            assert_eq!(reader.mistakes, FormMistakes::default());

            reader.read(true);
            assert_eq!(
                reader.mistakes.is_empty(),
                setting.changes_after_sale(),
                "{}",
                setting.name
            );
        }
    }
}
