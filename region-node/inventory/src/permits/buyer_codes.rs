//! The codes of a buyer: as a request has shown them, and as an entry of a waiting list keeps them.

use region_api::wire::{AccessCode, ConcertDefinition};
use region_api::{CodeAccess, CodeTable, IdentityHash, PersonalCode, unpack_products};

/// Stands for a shared code that was checked but not stored. No folded code has this character.
const UNKNOWN_CODE: &str = "*";

/// A valid code. Not `Debug`: logs must not contain its text.
#[derive(Clone, Copy)]
pub struct BuyerCode<'a> {
    pub access: &'a CodeAccess,
    /// Only of a personal code.
    pub identity: Option<IdentityHash>,
    /// Only of a shared code, in any spelling. A personal code is never stored.
    pub text: Option<&'a str>,
}

impl<'a> BuyerCode<'a> {
    /// `None` if the code is revoked.
    pub fn personal(code: PersonalCode<'a>) -> Option<Self> {
        let (access, identity) = (code.access, Some(code.identity));
        (!code.is_revoked).then_some(Self { access, identity, text: None })
    }

    /// `None` if the concert has no such shared code.
    pub fn shared(table: &'a CodeTable, text: &'a str) -> Option<Self> {
        Some(Self { access: table.find(text)?, identity: None, text: Some(text) })
    }

    fn is_unknown(&self) -> bool {
        self.text == Some(UNKNOWN_CODE)
    }

    fn is_only_a_limited_discount(&self) -> bool {
        self.access.counted_in.is_some() && !self.access.presale && self.access.tiers.is_empty()
    }
}

/// The code for access and the code for a price. Either may serve both purposes.
#[derive(Clone, Copy, Default)]
pub struct BuyerCodes<'a>(pub [Option<BuyerCode<'a>>; 2]);

impl<'a> BuyerCodes<'a> {
    pub fn iter(self) -> impl Iterator<Item = BuyerCode<'a>> {
        self.0.into_iter().flatten()
    }

    /// Fills the free places with other codes. A second limited discount is left out.
    #[must_use]
    pub fn or(mut self, others: impl IntoIterator<Item = BuyerCode<'a>>) -> Self {
        for code in others {
            let clashes = |own: BuyerCode<'_>| {
                std::ptr::eq(own.access, code.access)
                    || own.is_only_a_limited_discount() && code.is_only_a_limited_discount()
            };
            if !self.iter().any(clashes)
                && let Some(free) = self.0.iter_mut().find(|place| place.is_none())
            {
                *free = Some(code);
            }
        }
        self
    }

    #[must_use]
    pub fn without_unknown(self) -> Self {
        Self(self.0.map(|code| code.filter(|it| !it.is_unknown())))
    }

    /// The shared codes, folded and sorted.
    pub fn texts(self) -> Vec<String> {
        let fold = |code: BuyerCode<'_>| match code.is_unknown() {
            true => Some(UNKNOWN_CODE.to_owned()),
            false => code.text.map(AccessCode::fold),
        };
        let mut texts: Vec<String> = self.iter().filter_map(fold).collect();
        texts.sort_unstable();
        texts.dedup();
        texts
    }

    /// The tiers and price categories that the codes show together.
    pub fn joint_access(self) -> CodeAccess {
        CodeAccess {
            presale: self.iter().any(|code| code.access.presale),
            tiers: self.iter().flat_map(|code| code.access.tiers.clone()).collect(),
            prices: self.iter().flat_map(|code| code.access.prices.clone()).collect(),
            counted_in: None,
        }
    }
}

/// What an entry or a rejected join has kept of its codes.
#[derive(Clone)]
pub struct KeptCodes {
    /// Folded shared codes.
    pub shared: Vec<String>,
    /// Of a personal code or an identity document.
    pub identity: Option<IdentityHash>,
    /// The packed products. The pass of a limit names its code.
    pub tiers: Vec<u8>,
}

impl KeptCodes {
    /// The value of `shared` if nothing was recorded.
    pub fn unknown() -> Vec<String> {
        vec![UNKNOWN_CODE.to_owned()]
    }

    /// Whether a shared code may have been used whose text is not kept.
    pub(crate) fn has_unknown(&self) -> bool {
        self.shared.iter().any(|text| text == UNKNOWN_CODE)
    }

    /// Those that are valid now. An unknown code opens what any unlimited one does, without prices.
    pub fn valid<'a>(
        &'a self,
        definition: &'a ConcertDefinition,
        table: &'a CodeTable,
    ) -> BuyerCodes<'a> {
        let personal = self.identity.and_then(|identity| table.find_identity(identity));
        let named = self.shared.iter().filter_map(|text| BuyerCode::shared(table, text));
        // Both may have a limit: the check knows which of them a product needs.
        let mut all = personal.and_then(BuyerCode::personal).into_iter().chain(named);
        let codes = BuyerCodes([all.next(), all.next()]);
        if !self.has_unknown() {
            return codes;
        }

        let Some(pass) = unpack_products(&self.tiers).find(|no| definition.sold_as(*no) != *no)
        else {
            let (access, text) = (table.any_unlimited(), Some(UNKNOWN_CODE));
            let unknown = BuyerCode { access, identity: None, text };
            return codes.or(personal.is_none().then_some(unknown));
        };
        let limited = definition.limits_of(pass).filter_map(|limit| {
            definition.codes.iter().find(|it| it.counted_in.as_ref() == Some(limit))
        });
        codes.or(limited.filter_map(|code| BuyerCode::shared(table, &code.code)))
    }
}
