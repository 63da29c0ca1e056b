//! Limits of the wire formats, each with its reason.

pub use common_api::limits::{CHARACTER_MAX_BYTES, TITLE_MAX_BYTES, TITLE_MAX_CHARS};

/// Highest number of tickets per order that a concert may allow. Fits one byte of an id.
pub const QUANTITY_MAX: u16 = 100;
/// Tickets of one person over all orders, as any concert may allow.
pub const PER_PERSON_MAX: u16 = 1_000;
/// How long before the start the doors count as open, if the seller has named no time. Most venues
/// let guests in one or two hours early.
pub(crate) const DOORS_BEFORE_START_MS: u64 = 2 * 3_600_000;
/// Tiers that one request may name: an order of preference longer than this is no preference.
pub const TIERS_PER_REQUEST_MAX: usize = 8;
/// Tiers of one concert. Tier numbers are 0..=63, so that a set of tiers fits a 64-bit word.
pub const TIERS_PER_CONCERT_MAX: usize = 64;
/// Passes of one concert. Their numbers are 64..=127, and take one byte in an id.
pub const PASSES_PER_CONCERT_MAX: usize = 64;
/// A concert with this many passes gets no further one for a pair of limited codes, so that the
/// seller can still add passes and limits.
pub(crate) const PASSES_WITH_CODE_PAIRS_MAX: usize = 56;
/// Stops of a train: they make 990 trips in a class, and each has a row in the database. The legs
/// of all classes must also fit into [`TIERS_PER_CONCERT_MAX`].
pub const STOPS_MAX: usize = 45;
/// Classes of a train. They share the tiers with its legs.
pub const CLASSES_MAX: usize = 3;
/// Name of a class: with `-44-45` it is the longest name of a tier.
pub const CLASS_NAME_MAX_CHARS: usize = 10;
/// A stop, or the title of a class: three of them make the title of a trip.
pub(crate) const STOP_MAX_CHARS: usize = 60;
/// Tickets of one tier: far beyond any stadium, far below what the counters could overflow at.
pub const TIER_TOTAL_MAX: u64 = 10_000_000;
/// Price of one ticket in minor units. Payment providers accept [`QUANTITY_MAX`] times this amount.
pub const PRICE_MINOR_MAX: i64 = 99_999_999;
/// The same for [`LOW_VALUE_CURRENCIES`]. An order stays within the 12 digits of a card payment.
pub(crate) const LOW_VALUE_PRICE_MINOR_MAX: i64 = 9_999_999_999;
/// Currencies in which [`PRICE_MINOR_MAX`] is worth less than about 5,000 euros.
pub(crate) const LOW_VALUE_CURRENCIES: [&str; 24] = [
    "AMD", "AOA", "ARS", "CDF", "COP", "CRC", "GYD", "HUF", "IDR", "KHR", "KZT", "LAK", "LBP",
    "LKR", "MGA", "MMK", "MNT", "MWK", "NGN", "PKR", "SOS", "TZS", "UZS", "VND",
];
/// All texts, price categories and codes of a concert together, in bytes: a page of concerts has
/// to fit into an answer of the arbiters.
pub(crate) const CONCERT_TEXTS_MAX_BYTES: usize = 16_000;
/// Description of a concert, in bytes: every region and every arbiter keeps it in memory.
pub const DESCRIPTION_MAX_BYTES: usize = 2_000;
/// Languages in which a concert has texts: the console's form has a row for each.
pub const TRANSLATIONS_MAX: usize = 32;
/// A language tag, in bytes: the least that RFC 5646, section 4.4.1, asks to allow.
pub(crate) const LANGUAGE_TAG_MAX_BYTES: usize = 35;
/// Price categories of a tier: a buyer chooses among them on a phone, while the hold runs out.
pub const CATEGORIES_PER_TIER_MAX: usize = 10;
/// Codes of a concert: a join compares its code with each.
pub const CODES_PER_CONCERT_MAX: usize = 50;
/// Personal codes of a series: the number in a code has 25 bits.
pub const CODES_PER_SERIES_MAX: u32 = (1 << 25) - 1;
/// Series of a concert: a join computes one HMAC for each.
pub const SERIES_PER_CONCERT_MAX: usize = 10;
/// The name of a series, as long as that of a concert.
pub(crate) const SERIES_NAME_MAX_BYTES: usize = 32;
/// The secret of a series. In hexadecimal digits, the shortest has 128 bits.
pub(crate) const SERIES_SECRET_BYTES: std::ops::RangeInclusive<usize> = 32..=128;
/// Runs of revoked numbers in all series of a concert. They take at most 18 kB of its definition.
pub(crate) const REVOKED_RUNS_MAX: usize = 1_000;
/// Concerts in one report of revenue: more than a page of the console lists.
pub(crate) const REVENUE_CONCERTS_MAX: usize = 100;
/// Letters and digits of the shortest code: fewer are guessed in spite of the limit on guesses.
pub(crate) const CODE_MIN_CHARS: usize = 4;
/// Characters of the longest code: people type it.
pub(crate) const CODE_MAX_CHARS: usize = 32;
/// Characters of a code in a request: the longest one with a space after each letter.
pub(crate) const TYPED_CODE_MAX_CHARS: usize = 2 * CODE_MAX_CHARS;
/// Logical queue shards of a concert; the entry number has room for 2,048.
pub(crate) const SHARDS_MAX: u16 = 1_024;
/// Shortest hold: below this nobody can pay in time.
pub(crate) const HOLD_MS_MIN: u64 = 1_000;
/// Longest hold: a day.
pub(crate) const HOLD_MS_MAX: u64 = 86_400_000;
/// Shortest time between a reminder and the start of its concert.
pub(crate) const REMINDER_MS_MIN: u64 = 1000;
/// Longest time between them. Regions keep a message for 30 days.
pub const REMINDER_MS_MAX: u64 = 30 * 24 * 3_600_000;
/// Shortest time between late codes and the opening of the doors.
pub(crate) const CODES_MS_MIN: u64 = 1000;
/// Longest time between them.
pub(crate) const CODES_MS_MAX: u64 = 365 * 24 * 3_600_000;
/// Hold when the definition names none: ten minutes.
pub(crate) const HOLD_MS_DEFAULT: u64 = 600_000;
/// Tickets per order and per person when the definition names none.
pub(crate) const PER_ORDER_DEFAULT: u16 = 4;
/// Regions that `weights` may name.
pub(crate) const WEIGHTS_MAX: usize = 64;
/// Largest weight of a region: sums stay far from overflow.
pub(crate) const WEIGHT_MAX: u32 = 1_000_000;

/// The client's hash of an identity document, in bytes: SHA-512 in hexadecimal is 128.
pub(crate) const IDENTITY_MAX_BYTES: usize = 128;
/// A JWT's `sub`, in bytes: OpenID Connect allows 255.
pub(crate) const SUBJECT_MAX_BYTES: usize = 255;
/// A JWT as a whole, in bytes: identity providers stay below 8 KiB, the body below 16.
pub(crate) const ID_TOKEN_MAX_BYTES: usize = 12_288;
/// A solution of a challenge, in bytes: a decimal counter is 20 at most.
pub(crate) const SOLUTION_MAX_BYTES: usize = 64;
/// Leading zero bits that a challenge may ask for: 2^32 hashes are a minute on one core.
pub(crate) const DIFFICULTY_BITS_MAX: u8 = 32;
/// Address to which a payment page returns the buyer, in bytes: browsers and proxies accept it.
pub(crate) const RETURN_URL_MAX_BYTES: usize = 2_000;
/// Entries on a page of a waiting list: quick to send and to look through.
pub const LIST_ENTRIES_PER_PAGE: usize = 100;
/// Guests in one question about a guest list, so that it fits into [`BODY_MAX_BYTES`].
pub const GUESTS_PER_QUESTION_MAX: usize = 150;
/// A request body, in bytes.
pub const BODY_MAX_BYTES: usize = 16 * 1024;
/// Orders on one page of a list, unless the request names a number.
pub(crate) const ORDER_PAGE_DEFAULT: u16 = 50;
/// Most orders on one page: about 400 kB of JSON.
pub(crate) const ORDER_PAGE_MAX: u16 = 1_000;
/// Longest search for an order, bytes. The link in a mail fits.
pub(crate) const ORDER_SEARCH_MAX_BYTES: usize = 1_000;

/// Longest text of a message to all buyers: about a page. The arbiters' snapshots hold it.
pub(crate) const MESSAGE_TEXT_MAX_BYTES: usize = 4_000;

/// The same message within this time is taken for a repeated request.
pub(crate) const MESSAGE_REPEAT_MS: u64 = 10 * 60_000;

/// Mails of messages that wait at once in a region, so that other mails never wait long.
pub const MESSAGE_MAILS_PER_BATCH: usize = 64;
/// A message to waiting buyers, in characters: a few lines on a phone, and sent with every poll.
pub const NOTICE_MAX_CHARS: usize = 300;
/// Concerts in one request to settle or archive: with their digests they fit into a request body.
pub const SETTLEMENT_CONCERTS_MAX: usize = 100;
/// Salts in one request: they fit into the 128 KiB of an operator's `PUT`.
pub const SALTS_PER_REQUEST_MAX: usize = 1_000;
/// A concert has taken place this long after its end, or else its start, in milliseconds: doors
/// admit latecomers.
pub const ADMISSION_AFTER_START_MS: u64 = 24 * 3600 * 1000;
/// Shortest search at a door: three Latin letters, or one Chinese character.
pub(crate) const DOOR_SEARCH_MIN_BYTES: usize = 3;
/// Longest search at a door: a whole name in any script.
pub(crate) const DOOR_SEARCH_MAX_BYTES: usize = 800;
/// Tickets that it finds: enough for a family name, and no list of all guests.
pub const DOOR_TICKETS_MAX: usize = 20;
/// Longest reason that an operator may give, in bytes.
pub(crate) const REASON_MAX_BYTES: usize = 1_000;

/// Name of a buyer, in characters: longer than names on identity documents.
pub(crate) const CONTACT_NAME_MAX_CHARS: usize = 100;
/// The same in bytes, because a letter can have any number of marks.
pub(crate) const CONTACT_NAME_MAX_BYTES: usize = 1_000;
/// Lines of a billing address: enough for a department, a street, a town and a country.
pub(crate) const BILLING_ADDRESS_LINES_MAX: usize = 6;
/// The same in bytes: every document of the order keeps a copy.
pub(crate) const BILLING_ADDRESS_MAX_BYTES: usize = 1_000;
/// A buyer's VAT identification number, in characters: twice the longest, for spaces and dots.
pub(crate) const VAT_ID_MAX_CHARS: usize = 40;
/// E-mail address, in bytes: the longest that SMTP can deliver to.
pub(crate) const CONTACT_EMAIL_MAX_BYTES: usize = 254;
/// An address as it is typed or pasted, in bytes: with a name before it, and in any script.
pub(crate) const TYPED_EMAIL_MAX_BYTES: usize = 1_024;

/// A session lives half an hour; a sale's page renews it long before.
pub const SESSION_MS: u64 = 30 * 60 * 1_000;
/// How long a solved challenge or a passed check for humans counts. Nobody can then collect
/// sessions for weeks before a sale.
pub(crate) const CHECK_VALID_MS: u64 = 3_600_000;
/// A token of a check for humans. Turnstile's have up to 2,048 bytes; hCaptcha's are longer.
pub(crate) const HUMAN_CHECK_TOKEN_MAX_BYTES: usize = 12_288;
/// For so long after its end a session may still be renewed: a phone that slept over night.
pub const SESSION_RENEW_MS: u64 = 24 * 60 * 60 * 1_000;
/// A guest's recovery token: from the sale to the concert's door can be a year.
pub const RECOVERY_MS: u64 = 400 * 24 * 60 * 60 * 1_000;
/// Former guests in a session, and in a browser's guest links. Each costs a join one look at Redis.
pub(crate) const FORMER_GUESTS_MAX: usize = 8;
/// How long a revocation of a signed-in user's sessions is kept. Sessions end a day after their
/// last renewal; the other six days are for an isolated region, where they could still be renewed.
pub(crate) const REVOCATION_MS: u64 = 7 * 24 * 60 * 60 * 1_000;
/// Revocations in one message from region to region: up to 170 bytes each, so half of a body.
pub const REVOCATIONS_PER_MESSAGE_MAX: usize = 50;

/// Buyers in one message from region to region: 40 bytes each, so most of a body.
pub const BUYERS_PER_MESSAGE_MAX: usize = 350;
/// Admitted tickets in one message from region to region: 90 bytes each, so most of a body.
pub const TICKET_USES_PER_MESSAGE_MAX: usize = 150;
/// Their codes in one such message: 140 bytes each.
pub const ADMITTED_CODES_PER_MESSAGE_MAX: usize = 100;
/// Check-ins that were taken back, in one such message: 150 bytes and one commit each.
pub const UNDONE_CHECK_INS_PER_MESSAGE_MAX: usize = 50;
/// Changes of one ticket's seat. Each adds 50 bytes to its copy.
pub const FORMER_SEATS_MAX: usize = 10;
/// Tickets in one request of an import: up to 1.5 kB each, and the body may have 128 kB.
pub const TICKETS_PER_IMPORT_MAX: usize = 80;
/// Copies of invoices in one message: about 200 KB, and a second of work for a continuation.
pub const INVOICE_COPIES_PER_MESSAGE: usize = 200;
/// How far the time in another region's revocation may be ahead: clocks differ.
pub const CLOCK_AHEAD_MAX_MS: u64 = 5 * 60 * 1_000;

/// Messages to the seller's system in one list, and in one request to send them again: 39 bytes
/// each there, so a quarter of a body.
pub const WEBHOOK_MESSAGES_MAX: usize = 100;
/// Rows of one page of the ledger: a few hundred kilobytes of JSON.
pub const LEDGER_PAGE_ROWS_MAX: usize = 1_000;

/// Secrets of the key ring, in bytes: no shorter than the hash's output, no longer than its block.
pub(crate) const SECRET_MIN_BYTES: usize = 32;
/// See [`SECRET_MIN_BYTES`].
pub(crate) const SECRET_MAX_BYTES: usize = 64;
/// Keys of one purpose: the current one and those that still verify.
pub(crate) const KEYS_PER_PURPOSE_MAX: usize = 16;
/// Signatures of other regions that a node remembers as correct: the buyers of a lost region, in
/// 35 MB. Beyond that, all are checked once more.
pub(crate) const VERIFIED_SIGNATURES_MAX: usize = 900_000;
/// Sessions that share one signature. Twice as many would save less than a microsecond each, and
/// make both cookies of every request 27 characters longer.
pub const SESSIONS_PER_SIGNATURE_MAX: usize = 16;
/// Concerts that share one draw: their wishes must fit into [`WISH_RANK_MAX`] ranks.
pub(crate) const DRAW_CONCERTS_MAX: usize = 50;
/// Highest rank of a wish, as the public file of a draw defines it.
pub const WISH_RANK_MAX: u8 = 99;
/// Leaves of a list that are stored together. A power of two, so that their root is a tree node.
pub const DRAW_BLOCK_LINES: usize = 1_024;
/// From the opening of the sale to the close of the entry, by default: punctual buyers are in.
pub(crate) const DRAW_CLOSE_MS_DEFAULT: u64 = 15_000;
/// From the close to the draw, by default: twice the time allowed for sealing a million entries.
pub(crate) const DRAW_SEAL_MS_DEFAULT: u64 = 120_000;
/// Shortest wait for winners: regions ask each other about once a second.
pub const DRAW_WAIT_MS_MIN: u64 = 1_000;
/// Longest such wait: a day, like the longest hold.
pub const DRAW_WAIT_MS_MAX: u64 = 86_400_000;
/// That wait when the definition names none: enough for a failover.
pub(crate) const DRAW_WAIT_MS_DEFAULT: u64 = 120_000;
/// Address of a gate's shop, or of a page there: what browsers and proxies accept everywhere.
pub const SHOP_URL_MAX_BYTES: usize = 2_000;
/// Visits that begin in a minute: about what one allocator decides.
pub const ADMIT_PER_MIN_MAX: u32 = 1_000_000;
/// Time in which a pass must reach a connector of the shop, in seconds.
pub const PASS_ENTRY_S: u64 = 60;
/// Shortest visit: a minute to notice it, [`PASS_ENTRY_S`], and a whole minute in the shop.
pub(crate) const VISIT_MS_MIN: u64 = 180_000;

/// Seats of a map: more than any stadium has.
pub const SEATS_PER_MAP_MAX: u32 = common_api::limits::SEAT_NUMBERS / 2;
/// The JSON of a map, which is one entry in the arbiters' log.
pub const SEAT_MAP_MAX_BYTES: usize = 2 << 20;
/// Seats between two aisles. A longer row is a mistake in the file.
pub const SEATS_PER_BLOCK_MAX: u32 = 1_000;
/// In a shorter block all seats are about equally good, and its halves would fit few parties.
pub(crate) const FROM_MIDDLE_MIN_SEATS: u32 = 8;
/// The worst tenth of a category's long blocks is filled from an end.
pub(crate) const FROM_END_ONE_IN: u64 = 10;
/// Characters of the seller's name, VAT id or contact. They must fit on a printed ticket.
pub const SELLER_TEXT_MAX_CHARS: usize = 100;
/// Characters of the seller's address: as many as that of a venue.
pub const SELLER_ADDRESS_MAX_CHARS: usize = 200;
/// Characters of a link in the shop's settings. Every page contains it.
pub(crate) const SHOP_LINK_MAX_CHARS: usize = 500;
/// Size of the seller's logo. Every new visitor loads it, also in a rush.
pub const LOGO_MAX_BYTES: usize = 100_000;
/// A change of all the shop's settings, with both logos in Base64.
pub const SHOP_CHANGE_MAX_BYTES: usize = 3 * LOGO_MAX_BYTES;
/// Contrast of the seller's colour on the page, as for the parts of a control (WCAG 2.2, 1.4.11).
pub const COLOUR_CONTRAST_MIN: f64 = 3.0;
/// Name of a section or of a map's category: one line on a ticket.
pub const SECTION_MAX_CHARS: usize = 60;
/// Name of a row or of a seat: both fit on one line of a ticket.
pub const SEAT_NAME_MAX_CHARS: usize = 20;
/// Categories of a map, each of which may become a tier.
pub const SEAT_CATEGORIES_MAX: usize = TIERS_PER_CONCERT_MAX;
/// Companion seats of one wheelchair space.
pub const COMPANIONS_MAX: u64 = 3;
/// Distance of a point from the origin of its map, so that drawings can calculate with 32 bits.
pub const MAP_COORDINATE_MAX: u32 = 1_000_000;
/// Width of a hall's sketch in its own units: about one for each pixel of a phone.
pub(crate) const SKETCH_WIDTH: u32 = 480;
/// The path of that sketch: a small part of what a page with its files may have.
pub const SKETCH_MAX_BYTES: usize = 4_000;
/// Runs of seats in all tiers of a concert. They take at most 560 kB of its definition.
pub(crate) const SEAT_RUNS_PER_CONCERT_MAX: usize = 40_000;
/// A definition with the most runs of seats, or a move of as many.
pub const SEATED_DEFINITION_MAX_BYTES: usize = 1 << 20;
/// An uploaded picture: a photo as a phone saves it.
pub const PICTURE_UPLOAD_MAX_BYTES: usize = 10 << 20;

/// Requests in a region's sample of the demand: about 400 kB of JSON, which Live reads every 5 s.
pub(crate) const DEMAND_SAMPLE_MAX: usize = 5_000;
