//! The contrast of the seller's colour, and of the colours in the style sheets.

use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use region_api::shop::SellerColour;

use crate::limits::COLOUR_CONTRAST_MIN;

fn values_of(style: &str, property: &str) -> Vec<SellerColour> {
    let values = style.split(property).skip(1).filter_map(|rest| rest.split([';', ' ']).next());
    values.map(|value| SellerColour::parse(value).unwrap()).collect()
}

#[test]
fn the_backgrounds_are_those_of_the_style_sheet() {
    let pages = values_of(include_str!("../../web/buyer.css"), "--page: ");
    assert_eq!(pages, SellerColour::PAGES.map(|(_, page, _)| page));
}

/// Light and dark pages have the same tints.
#[test]
fn text_is_readable_on_the_tint_of_every_poster() {
    let colour = |value: u32| SellerColour::parse(&format!("#{value:06x}")).unwrap();
    for hue in documents::picture::PosterHue::all() {
        for background in [hue.deep(), hue.glow()].map(colour) {
            for text in [colour(0xff_ffff), colour(hue.pale())] {
                assert!(text.contrast(background) >= 4.5, "{hue}: {text} on {background}");
            }
        }
    }
}

#[test]
fn the_tiers_stand_out_in_a_light_and_in_a_dark_hall() {
    let tiers = values_of(include_str!("../../web/concerts.css"), "--tier: ");
    assert_eq!(tiers.len(), 6);
    for hall in values_of(include_str!("../../web/buyer.css"), "--soft: ") {
        for tier in &tiers {
            assert!(tier.contrast(hall) >= COLOUR_CONTRAST_MIN, "{tier} on {hall}");
        }
    }
}

#[test]
fn the_limit_lies_between_two_greys() {
    assert!(SellerColour::try_from("#949494".to_owned()).is_ok());
    let error = SellerColour::try_from("#959595".to_owned()).unwrap_err();
    assert!(error.contains("2.99 to 1 on light pages"), "{error}");
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..Default::default() })]

    #[test]
    fn a_colour_or_its_proposed_replacement_is_accepted_and_carries_text(rgb in 0..1_u32 << 24) {
        let colour = SellerColour::try_from(format!("#{rgb:06x}"))
            .or_else(|error| SellerColour::try_from(error[error.len() - 7..].to_owned()))
            .unwrap();
        prop_assert!(colour.contrast(colour.text_colour()) > 4.5);
    }

    #[test]
    fn only_three_or_six_digits_are_a_colour(text in "#?[0-9a-gA-Fä+;]{0,7}") {
        let is_hex = text.bytes().skip(1).all(|byte| byte.is_ascii_hexdigit());
        let is_colour = text.starts_with('#') && is_hex && [4, 7].contains(&text.len());
        prop_assert_eq!(SellerColour::parse(&text).is_some(), is_colour);
    }
}
