//! Tests of the reader of guest lists, and of the plan of an import.

use super::*;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use region_api::RegionName;
use region_api::wire::ConcertDefinition;
use region_api::wire::guest_list::{GuestAnswer, GuestState};

fn concert() -> ConcertDefinition {
    let definition = br#"{"title": "T", "sale_opens_at": "2047-01-01T00:00:00Z", "tiers": [
        {"tier": "A", "price": {"amount": 900, "currency": "EUR"}, "total": 9},
        {"tier": "B", "title": "Balcony", "price": {"amount": 900, "currency": "EUR"},
         "total": 9}]}"#;
    region_api::body::parse(definition).unwrap()
}

fn read(file: &[u8]) -> Result<GuestImport, String> {
    GuestImport::read(file, &"a".parse().unwrap(), &concert(), "A").map_err(|it| it.to_string())
}

/// The guests and then the bad rows, in one line.
fn shown(file: &[u8]) -> String {
    let import = read(file).unwrap();
    let guests = import.guests.iter().map(|it| {
        let email = it.email.as_deref().unwrap_or("-");
        format!("{} {email} {}{}", it.name, it.tickets.quantity, it.tickets.tier)
    });
    Vec::from_iter(guests.chain(import.bad_rows.iter().map(ToString::to_string))).join(" | ")
}

#[test]
fn the_same_guests_are_read_however_the_table_is_written() {
    for file in [
        "name,email,tickets,tier\nAnn Lee,a@b.example,2,B\nBo Ek,,,",
        "sep=;\nGästeliste\n\nName;Vorname;Firma;E-Mail (optional);Anzahl;Kategorie\n\
         Lee;Ann;X;a@b.example;2,00;balcony\nEk;Bo\nSumme;;;;3",
        "Nom\tNombre\tCatégorie\tContact\nAnn Lee\t2\tb\ta@b.example\nBo Ek\t1",
        "Nombre,Apellidos,Correo,+1,Categoría\nAnn,Lee,a@b.example,1,B\nBo,Ek,,no,A",
        "氏名,メールアドレス,枚数,券種\nAnn Lee,a@b.example,２,B\nBo Ek",
        "1;Ann Lee;a@b.example;+1;Balcony\n2;Bo Ek",
        "Ann,Lee (+1),B,a@b.example\nBo,Ek",
    ] {
        assert_eq!(shown(file.as_bytes()), "Ann Lee a@b.example 2B | Bo Ek - 1A", "{file}");
    }
    assert_eq!(shown(b"Guests\nName\nLee, Ann"), "Lee, Ann - 1A");
    for heading in ["", "Name;Note\n"] {
        let file = format!("{heading}Ann Lee;Guest\n{heading}Bo Ek;Guest");
        assert_eq!(shown(file.as_bytes()), "Ann Lee - 1A | Bo Ek - 1A");
    }
    assert_eq!(shown(b"Ann;1\nGuest;2"), "Ann - 1A | Guest - 2A");
    assert_eq!(shown("姓,名\n山田,太郎".as_bytes()), "山田 太郎 - 1A");
}

#[test]
fn the_encoding_of_an_older_program_is_guessed_and_named() {
    for (encoding, names) in [
        (encoding_rs::WINDOWS_1252, "Name\nJürgen Müller\nZoë Weiß"),
        (encoding_rs::SHIFT_JIS, "お名前\n山田さくら\n鈴木ひろし"),
        (encoding_rs::GBK, "姓名\n王小明\n张伟\n刘建国"),
    ] {
        let file = encoding.encode(names).0;
        assert_eq!(shown(&file), shown(names.as_bytes()));
        assert!(read(&file).unwrap().warnings[0].contains(encoding.name()));
    }
}

#[test]
fn each_bad_row_is_named_and_a_long_list_is_refused() {
    for (row, expected) in [
        ("Bo,bo@,1,A", "e-mail address \"bo@\""),
        ("Bo,,two,A", "tickets \"two\": must be a whole number"),
        ("Bo,,0,A", "a guest gets 1 to 100"),
        ("Bo +2,,1,A", "1 tickets do not fit"),
        ("Bo,,1,C", "tier \"C\": must name one tier"),
        ("#N/A,,1,A", "name \"#N/A\": is the error"),
        (",,1,A", "has neither"),
        ("Ek, Bo,,1,A", "\"A\" is in no column"),
        ("ANN,,3,", "repeats line 2"),
    ] {
        let said = shown(format!("name,email,tickets,tier\nAnn\n{row}").as_bytes());
        assert!(said.starts_with(&format!("Ann - 1A | line 3: {expected}")), "{said}");
    }
    let list = |rows| read(String::from_iter((0..rows).map(|it| format!("G{it}\n"))).as_bytes());
    assert_eq!(list(1_000).unwrap().questions().len(), 14);
    for (rows, expected) in [(0, "no guests"), (1_001, "at most 1000"), (500_000, "too large")] {
        assert!(list(rows).err().unwrap().contains(expected), "{rows}");
    }
}

#[test]
fn an_address_alone_is_a_guest_unless_the_tickets_have_names() {
    let file = b"name,email\nAnn\n,bo@b.example";
    assert_eq!(shown(file), "Ann - 1A |  bo@b.example 1A");
    let mut named = concert();
    named.named = true;
    let import = GuestImport::read(file, &"a".parse().unwrap(), &named, "A");
    let bad_rows = import.map_err(|it| it.to_string()).unwrap().bad_rows;
    let said = Vec::from_iter(bad_rows.iter().map(ToString::to_string));
    assert_eq!(said, ["line 3: needs a name, because the tickets have names"]);
}

#[test]
fn a_guest_of_any_region_is_skipped_and_a_refusal_spares_only_smaller_requests() {
    let mut import = read(b"Ann,1,a@b.example\nBo,2\nCy,3\nDee,1").unwrap();
    let [east, west]: [RegionName; 2] = ["east", "west"].map(|it| it.parse().unwrap());
    let guests = import.guests.iter().map(|it| (it.tickets.id, GuestState::New(it.tickets.id)));
    let unsold_at_most = [("A".parse().unwrap(), 1)].into();
    let none = GuestAnswer { guests: guests.collect(), unsold_at_most, sends_mails: true };
    let mut ann = none.clone();
    // An earlier list had her without the address.
    ann.guests.insert(read(b"ann").unwrap().guests[0].tickets.id, GuestState::Known(1));

    let answers = [(east.clone(), none), (west.clone(), ann)];
    assert!(import.learn(&west, &answers[1..], std::slice::from_ref(&east)).is_err());
    assert!(import.next_request().is_none());
    import.learn(&east, &answers[..1], &[west]).unwrap();
    import.learn(&east, &answers, &[]).unwrap();
    assert!(import.summary()[2].contains("at most 1 left, and 6 are needed"));

    for (name, result) in [("Bo", Err("too few")), ("Dee", Ok("7".to_owned()))] {
        assert_eq!(import.next_request().unwrap().name, name);
        import.record(result);
    }
    let states = Vec::from_iter(import.guests.iter().map(ListedGuest::state_text));
    let refused = "Not issued: too few";
    assert_eq!(states, ["Issued earlier", refused, refused, "Issued: order 7"]);
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..Default::default() })]

    #[test]
    fn any_table_gives_valid_requests_or_a_mistake(
        file in "(name|email|tickets|tier|Ann|é|a@b[.]example|[0-9+()\",;\t\n AB]){0,40}",
    ) {
        use region_api::body::Checked as _;
        for guest in read(file.as_bytes()).map_or(Vec::new(), |import| import.guests) {
            let mut request = guest.tickets.to_request(guest.tickets.id);
            (request.name, request.email) = (guest.name, guest.email);
            prop_assert!(request.check().is_ok());
        }
    }
}
