//! The fields of format 5 in `create`, `change` and `import`.

use super::change::ChangeArgs;
use super::create::{CreateArgs, definition_of};
use super::differences::differences;
use super::import_file::{self, StoredDefinitions};
use clap::Parser;
use region_api::wire::ConcertDefinition;
use serde_json::{Value, json};

#[derive(Debug, Parser)]
pub(super) enum TestCommand {
    Create(Box<CreateArgs>),
    Change(Box<ChangeArgs>),
}

const PLAIN: &str = "create|may|--tier=A=500@50.00EUR|--tier=guests=20@0EUR|--refundable|\
    --time-zone=Europe/Berlin|--opens=2031-03-01 10:00";
const CATALOGUE: &str = "--description=One.\r\n\r\nTwo. |--address=Quay 1, Hamburg|\
    --picture-url=https://pictures.example/a.jpg|--vat-rate=7,7 %|--transferable|\
    --public-opens=2031-03-03 10:00|--refundable-until=01.06.2031 12:00|--refundable-if-wanted|\
    --fee=A=2.50EUR|--hidden=guests|--price=A:member=40.00EUR,needs-code|\
    --price=A:child=25,00 €,title=Child, under 14,proof=Passport,fee=0EUR,needs-full-price|\
    --code=FANS-31=presale,price:member|--code=crew=tier:guests";
const TABLE: &str = "concert,title,time_zone,sale_opens_at,refundable,tier,total,price,currency";
const ROWS: [&str; 2] =
    ["may,may,Europe/Berlin,2031-03-01 10:00,yes,A,500,50.00,EUR", "may,,,,,guests,20,0,EUR"];

/// The definition after a command, whose arguments are separated by bars.
fn run(line: &str, stored: Option<&ConcertDefinition>) -> Result<ConcertDefinition, String> {
    run_in_hall(line, stored, None)
}

pub(super) fn run_in_hall(
    line: &str,
    stored: Option<&ConcertDefinition>,
    map: Option<&region_api::SeatMap>,
) -> Result<ConcertDefinition, String> {
    let arguments = ["ops"].into_iter().chain(line.split('|'));
    let definition = match TestCommand::try_parse_from(arguments).map_err(|it| it.to_string())? {
        TestCommand::Create(args) => definition_of(&args, stored, map),
        TestCommand::Change(args) => args.apply(stored.unwrap().clone(), false, map),
    };
    let named = |definition| ConcertDefinition { concert: "may".parse().ok(), ..definition };
    definition.map(named).map_err(|error| error.to_string())
}

fn full() -> ConcertDefinition {
    run(&format!("{PLAIN}|{CATALOGUE}"), None).unwrap()
}

/// The definition after an import over [`full`].
fn import(text: &str) -> Result<ConcertDefinition, String> {
    let stored = StoredDefinitions::from([("may".parse().unwrap(), full())]);
    let mut file = import_file::read(text.as_bytes()).map_err(|all| all[0].to_string())?;
    file.keep_catalogue(&stored).map_err(|all| all[0].to_string())?;
    Ok(file.concerts.remove(0))
}

/// A table with further columns, which only its first row fills.
fn table(names: &str, cells: &str) -> String {
    format!("{TABLE},{names}\n{},{cells}\n{}\n", ROWS[0], ROWS[1])
}

#[test]
fn a_table_takes_none_only_for_an_optional_duration_or_count() {
    assert_eq!(import(&table("waiting_list,max_per_code", "None,none")), Ok(full()));
    assert!(import(&table("hold", "none")).unwrap_err().contains("must be a duration"));
}

#[test]
fn create_and_change_set_every_field_and_a_change_lists_them() {
    let plain = run(PLAIN, None).unwrap();
    let changed = run(&format!("change|may|{CATALOGUE}"), Some(&plain)).unwrap();
    assert_eq!(changed, full());
    let expected = [
        "address: none → \"Quay 1, Hamburg\"",
        "description: none → \"One.\\n\\nTwo.\"",
        "picture_url: none → https://pictures.example/a.jpg",
        "vat_rate: none → 7.7 %",
        "public_opens_at: none → 2031-03-03 10:00 CET",
        "transferable: no → yes",
        "refundable_until: none → 2031-06-01 12:00 CEST",
        "refundable_if_wanted: no → yes",
        "fee of tier A: none → €2.50",
        "price member of tier A: none → €40.00, needs a code",
        "price child of tier A: none → €25.00, title \"Child, under 14\", proof \"Passport\", \
         fee €0.00, needs a full price",
        "access of tier guests: none → hidden",
        "code FANS-31: none → presale, price member",
        "code crew: none → tier guests",
    ];
    assert_eq!(differences(&plain, &changed), expected);
    assert_eq!(differences(&changed, &plain).len(), expected.len());
}

#[test]
fn create_and_change_remove_every_field() {
    let flags = "--description=|--address=|--picture-url=none|--vat-rate=none|--public-opens=none|\
        --transferable=false|--refundable-until=None|--refundable-if-wanted=false|--fee=A=none|\
        --hidden=guests=false|--price=A:member=none|--price=A:child=none|--code=fans 31=none|\
        --code=CREW=none";
    for command in ["change|may", PLAIN] {
        assert_eq!(run(&format!("{command}|{flags}"), Some(&full())), run(PLAIN, None));
    }
}

#[test]
fn change_sets_and_removes_all_that_create_can_leave_out() {
    let bare = "create|may|--tier=A=500@50.00EUR|--opens=2031-03-01 10:00Z";
    let flags = "--time-zone=Europe/Berlin|--starts=2031-06-12 20:00|--ends=2031-06-12 23:00|\
        --doors-open=2031-06-12 19:00|--closes=2031-06-12 18:00|--max-per-identity=2|--no-guests|\
        --challenge|--waitlist-factor=1.5|--entry-opens=2031-02-01 10:00|--draw-per=identity";
    let (without, with) =
        (run(bare, None).unwrap(), run(&format!("{bare}|{flags}"), None).unwrap());
    assert_eq!(run(&format!("change|may|{flags}"), Some(&without)), Ok(with.clone()));

    let removals = "change|may|--time-zone=none|--starts=none|--ends=none|--doors-open=none|\
        --closes=none|--max-per-identity=none|--no-guests=false|--challenge=false|\
        --waitlist-factor=none|--entry-opens=none";
    assert_eq!(run(removals, Some(&with)), Ok(without));
}

#[test]
fn fields_without_a_flag_stay() {
    let ended = ["refundable: yes", "refundable_until: 2031", "refundable_if_wanted: yes"];
    for (line, expected) in [
        (PLAIN, &[][..]),
        ("change|may|--tier=A=500@60.00EUR", &["price of tier A: €50.00 → €60.00"][..]),
        ("change|may|--refundable=false", &ended[..]),
        (&PLAIN.replace("|--refundable", ""), &ended[..]),
    ] {
        let found = differences(&full(), &run(line, Some(&full())).unwrap());
        assert_eq!(found.len(), expected.len(), "{line}: {found:?}");
        assert!(found.iter().zip(expected).all(|(it, start)| it.starts_with(start)), "{found:?}");
    }

    let mut cheaper = full();
    cheaper.tiers[0].prices[1].amount = 2_000;
    assert_eq!(run("change|may|--price=A:child=20.00EUR", Some(&full())), Ok(cheaper));
}

#[test]
fn a_mistake_names_its_flag() {
    for (flags, expected) in [
        ("--fee=B=1.00EUR", "--fee: the concert has no tier B"),
        ("--fee=A=1.00USD", "is not in the tier's currency, EUR"),
        ("--tier=A=500@2.00EUR", "--fee A: is a part of the price"),
        ("--price=A:full=1.00EUR", "--price A:full, name: full is the tier's own price"),
        ("--price=A:senior=none", "--price: tier A has no price category senior"),
        ("--hidden=guests=false", "--code \"crew\": guests is not a hidden tier"),
        ("--code=FANS-13=none", "--code: the concert has no code \"FANS-13\""),
        ("--code=FANS-31=none", "--public-opens: needs a code for the presale"),
        ("--public-opens=none", "--code \"FANS-31\": needs --public-opens"),
        ("--public-opens=2031-02-01 10:00", "--public-opens: must be after --opens"),
        ("--refundable-until=2031-10-26 02:30", "--refundable-until: occurs twice"),
        ("--refundable=false|--refundable-if-wanted", "--refundable-if-wanted: needs --refundable"),
        ("--picture-url=stage.jpg", "--picture-url: must be an address"),
        ("--max-per-identity=2", "--transferable: tickets that are bound to an identity"),
    ] {
        let said = run(&format!("change|may|{flags}"), Some(&full())).unwrap_err();
        assert!(said.contains(expected), "{flags}: {said}");
    }
    assert!(run("change|may", Some(&full())).unwrap_err().contains("required"));
}

#[test]
fn a_table_sets_the_fields_of_its_columns_and_keeps_the_others() {
    assert_eq!(import(&[TABLE, ROWS[0], ROWS[1]].join("\n")), Ok(full()));

    let names = "Description,Address,Picture URL,VAT rate,Public opens,Transferable,\
                 Refundable until,Refundable if wanted,Fee";
    let cells = "\"Three.\r\n\r\nFour.\",Pier 2,,１９ ％,2031-03-04 10:00,no,,,\"3,00 €\"";
    let flags = "change|may|--description=Three.\n\nFour.|--address=Pier 2|--picture-url=none|\
        --vat-rate=19|--public-opens=2031-03-04 10:00|--transferable=false|--refundable-until=none|\
        --refundable-if-wanted=false|--fee=A=3.00EUR";
    assert_eq!(import(&table(names, cells)).unwrap(), run(flags, Some(&full())).unwrap());

    let both_hidden = table("hidden", "yes").trim_end().to_owned() + ",yes";
    assert!(import(&both_hidden).unwrap().tiers.iter().all(|tier| tier.hidden));
}

#[test]
fn a_mistake_in_a_table_names_its_line_and_column() {
    let in_minor_units = table("fee", "250").replace(",price,", ",price_minor,");
    for (text, expected) in [
        (table("vat_rate", "0.19"), "line 2: vat_rate: \"0.19\": may be a fraction"),
        (table("Fee", "51"), "line 2: Fee: is a part of the price"),
        (in_minor_units.replace("50.00", "50000"), "line 2: fee: \"250\": is not in minor units"),
        (table("Picture URL", "stage.jpg"), "line 2: Picture URL: must be an address"),
        (table("hidden", ""), "line 2: codes[1].tiers: guests is not a hidden tier"),
    ] {
        let said = import(&text).unwrap_err();
        assert!(said.starts_with(expected), "{said}");
    }

    let without_code = import_file::parse(table("public_opens_at", "2031-03-04 10:00").as_bytes());
    let said = without_code.unwrap_err()[0].to_string();
    assert_eq!(said, "line 2: public_opens_at: needs a code for the presale");

    for (name, meant) in [("VAT", "vat_rate"), ("Booking fee", "fee"), ("adress", "address")] {
        let warnings = import_file::read(table(name, "x").as_bytes()).unwrap().warnings;
        assert!(warnings[0].ends_with(&format!("if you mean {meant}, rename it")), "{warnings:?}");
    }
}

#[test]
fn json_keeps_a_missing_field_and_null_removes_it() {
    let plain = run(PLAIN, None).unwrap();
    let mut fields = json!(plain);
    assert_eq!(import(&json!([fields]).to_string()), Ok(full()));

    fields["public_opens_at"] = json!("2031-03-04 10:00");
    let later = run("change|may|--public-opens=2031-03-04 10:00", Some(&full())).unwrap();
    assert_eq!(import(&json!([fields]).to_string()), Ok(later));

    // Every field that the full definition has in addition.
    let all = json!(full());
    for place in ["", "/tiers/0", "/tiers/1"] {
        let object = fields.pointer_mut(place).unwrap().as_object_mut().unwrap();
        for name in all.pointer(place).unwrap().as_object().unwrap().keys() {
            object.entry(name).or_insert(Value::Null);
        }
    }
    fields["public_opens_at"] = Value::Null;
    assert_eq!(import(&json!([fields]).to_string()), Ok(plain));
    assert_eq!(import_file::parse(json!([all]).to_string().as_bytes()).unwrap(), [full()]);
}
