//! Finds seats by their names, as people write them: `Stalls`, `A-C`, `1-4`.

use super::labels::{LabelOrder, identity_of, without_zero_decimals};
use super::limits::CHOICES_MAX;
use region_api::search_text::fold;
use region_api::seat_map::SeatBlock;
use region_api::{SeatMap, SeatRun, SeatSet};
use std::collections::BTreeSet;

/// Blocks, each with the numbers of its seats.
pub type NumberedBlocks<'a> = Vec<(SeatRun, &'a SeatBlock)>;

/// The blocks in these sections and rows. An empty list stands for all.
pub fn in_rows<'a>(
    mut blocks: NumberedBlocks<'a>,
    sections: &[String],
    rows: &[String],
) -> Result<NumberedBlocks<'a>, String> {
    let names = pick("section", sections, blocks.iter().map(|&(_, it)| it.section.as_str()))?;
    blocks.retain(|(_, block)| names.contains(block.section.as_str()));
    let names = pick("row", rows, blocks.iter().map(|&(_, it)| it.row.as_str()))?;
    blocks.retain(|(_, block)| names.contains(block.row.as_str()));
    Ok(blocks)
}

/// The seats of the blocks that have these names. An empty list stands for all.
pub fn in_blocks(blocks: &NumberedBlocks<'_>, seats: &[String]) -> Result<SeatSet, String> {
    if seats.is_empty() {
        return Ok(blocks.iter().map(|(run, _)| *run).collect());
    }
    let all =
        Vec::from_iter(blocks.iter().flat_map(|(run, it)| (run.first..).zip(it.seats.iter())));
    let names = pick("seat", seats, all.iter().map(|(_, name)| name.as_str()))?;
    Ok(all.iter().filter(|(_, name)| names.contains(name.as_str())).map(|(it, _)| *it).collect())
}

/// Refuses seats that were named without a section, and are in several.
pub fn check_one_section(map: &SeatMap, seats: &SeatSet) -> Result<(), String> {
    let blocks = seats.runs().iter().filter_map(|run| map.block_of(run.first));
    let sections: BTreeSet<&str> = blocks.map(|(_, block)| block.section.as_str()).collect();
    if sections.len() > 1 {
        return Err(format!("name the section; these have such seats: {}", choices(&sections)));
    }
    Ok(())
}

/// The adjacent seats of one order in a tier. An empty list stands for all.
pub fn find_order_run(
    map: &SeatMap,
    of_tier: &SeatSet,
    [sections, rows, seats]: [&[String]; 3],
) -> Result<SeatRun, String> {
    let found = in_blocks(&in_rows(map.blocks().collect(), sections, rows)?, seats)?;
    check_one_section(map, &found)?;
    let [run] = found.runs() else {
        return Err("the seats of an order must be side by side in one row".to_owned());
    };
    let outside = found.difference(of_tier);
    if !outside.is_empty() {
        return Err(format!("{}: not in this tier", map.describe(&outside)));
    }
    Ok(*run)
}

/// The known names that the typed names and ranges mean, or all if nothing was typed.
pub fn pick<'a>(
    kind: &str,
    typed: &[String],
    known: impl Iterator<Item = &'a str>,
) -> Result<BTreeSet<&'a str>, String> {
    let known: BTreeSet<&str> = known.collect();
    let mut picked = BTreeSet::new();
    for text in typed {
        let found = find_name(text, &known).map(|name| vec![name]);
        let found = found.or_else(|| find_range(text, &known)).filter(|names| !names.is_empty());
        let text: String = text.chars().take(region_api::limits::SECTION_MAX_CHARS).collect();
        let missing = || format!("there is no {kind} {text:?}; there are: {}", choices(&known));
        picked.extend(found.ok_or_else(missing)?);
    }
    Ok(if typed.is_empty() { known } else { picked })
}

/// The name itself, or the only one that differs from it just in case and accents, or in the
/// spelling of its number.
fn find_name<'a>(text: &str, known: &BTreeSet<&'a str>) -> Option<&'a str> {
    let text = without_zero_decimals(text.trim());
    let only_similar = |normal: fn(&str) -> String| {
        let wanted = normal(text);
        let mut similar = known.iter().copied().filter(|name| normal(name) == wanted);
        similar.next().filter(|_| similar.next().is_none())
    };
    known.get(text).copied().or_else(|| only_similar(fold)).or_else(|| only_similar(identity_of))
}

/// The names from one end to the other. Each end is a known name or a number; a name may contain a
/// hyphen itself.
fn find_range<'a>(text: &str, known: &BTreeSet<&'a str>) -> Option<Vec<&'a str>> {
    let order = |name: &str| LabelOrder::of(&identity_of(name.trim()));
    let end = |text: &str| {
        let is_valid = text.trim().parse::<u64>().is_ok() || find_name(text, known).is_some();
        is_valid.then(|| order(text))
    };
    let mut dashes = text.match_indices(['-', '–']).take(region_api::limits::SEAT_NAME_MAX_CHARS);
    let (one, other) =
        dashes.find_map(|(at, it)| end(&text[..at]).zip(end(&text[at + it.len()..])))?;
    let range = if one <= other { one..=other } else { other..=one };
    Some(known.iter().copied().filter(|name| range.contains(&order(name))).collect())
}

fn choices(names: &BTreeSet<&str>) -> String {
    let mut sorted = Vec::from_iter(names.iter().copied().filter(|name| !name.is_empty()));
    sorted.sort_by_cached_key(|name| LabelOrder::of(name));
    match sorted.len() {
        0 => "none".to_owned(),
        count if count > CHOICES_MAX => {
            format!("{}, … {}", sorted[..CHOICES_MAX].join(", "), sorted[count - 1])
        }
        _ => sorted.join(", "),
    }
}
