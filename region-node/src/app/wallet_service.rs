//! Makes passes for wallets. One thread signs at a time, so that passes cannot slow a sale down.

use anyhow::Context as _;
use bytes::Bytes;
use common::reloaded::Reloaded;
use documents::wallet::{
    GooglePass, PassContent, PassPictures, PassSigner, TicketFormat, WalletPassError,
    write_apple_pass,
};
use region_api::Timestamp;
use serde_json::{Value, json};
use std::sync::Arc;
use tokio::sync::{Mutex, Semaphore};

use crate::config::wallets::GoogleAccount;
use crate::config::{SellerLogo, WalletKeys};
use crate::limits;
use crate::requests::google_wallet::{GoogleSession, WalletBusy, assertion_claims};

/// Source: <https://developers.google.com/wallet/tickets/events/web>
const GOOGLE_SAVE_URL: &str = "https://pay.google.com/gp/v/save";

const TOO_MANY: WalletBusy = WalletBusy("too many passes at once");

static SIGNING: Semaphore = Semaphore::const_new(1);

/// The wallets that the seller has configured.
pub(crate) struct WalletService {
    apple: Option<AppleWallet>,
    google: Option<GoogleWallet>,
}

struct AppleWallet {
    signer: Reloaded<PassSigner>,
    pictures: Reloaded<PassPictures>,
    places: Semaphore,
}

struct GoogleWallet {
    account: Arc<GoogleAccount>,
    http: reqwest::Client,
    session: Mutex<Option<Arc<GoogleSession>>>,
    places: Semaphore,
}

impl WalletService {
    pub(crate) fn new(keys: &WalletKeys, http: reqwest::Client) -> Self {
        Self {
            apple: keys.apple.clone().map(|signer| AppleWallet {
                signer,
                pictures: Reloaded::fixed(PassPictures::default()),
                places: Semaphore::new(limits::PASSES_AT_ONCE_MAX),
            }),
            google: keys.google.clone().map(|account| GoogleWallet {
                account,
                http,
                session: Mutex::new(None),
                places: Semaphore::new(limits::PASSES_AT_ONCE_MAX),
            }),
        }
    }

    pub(super) fn change_logo(&self, logo: Option<&SellerLogo>) {
        if let Some(apple) = &self.apple {
            apple.pictures.replace(PassPictures::of_seller(logo.map(|logo| &logo.content[..])));
        }
    }

    /// Leaves Apple Wallet out after the end of its certificate: phones would refuse the pass.
    pub(crate) fn offered(&self) -> Vec<TicketFormat> {
        let is_valid = self.certificate_end().is_some_and(|end| now() < end);
        let apple = is_valid.then_some(TicketFormat::AppleWallet);
        let google = self.google.is_some().then_some(TicketFormat::GoogleWallet);
        apple.into_iter().chain(google).collect()
    }

    /// A warning for operators if that end is near or past.
    pub(crate) fn certificate_warning(&self) -> Option<String> {
        let soon = now().plus_ms(limits::PASS_CERTIFICATE_WARNING_MS);
        let end = self.certificate_end().filter(|end| *end < soon)?;
        Some(format!(
            "Apple Wallet is not offered after {end}: get a new certificate for \
             seller.apple_wallet from Apple"
        ))
    }

    fn certificate_end(&self) -> Option<Timestamp> {
        self.apple.as_ref().map(|apple| apple.signer.load().expires_at())
    }

    /// A `.pkpass` file. `poster` is a JPEG file.
    pub(crate) async fn make_apple_file(
        &self,
        content: PassContent,
        poster: Option<Bytes>,
    ) -> anyhow::Result<Vec<u8>> {
        let apple = self.apple.as_ref().context("seller.apple_wallet is not set")?;
        let _place = apple.places.try_acquire().or(Err(TOO_MANY))?;
        let signer = apple.signer.load_full();
        let mut pictures = PassPictures::clone(&apple.pictures.load());
        sign_in_turn(move || {
            if let Some(poster) = poster {
                pictures.add_poster(&poster);
            }
            write_apple_pass(&content, pictures, &signer, now())
        })
        .await
    }

    /// The class and the object of a pass.
    pub(crate) fn describe_for_google(
        &self,
        content: &PassContent,
        poster_url: Option<&str>,
    ) -> anyhow::Result<GooglePass> {
        Ok(GooglePass::new(content, &self.google()?.account.issuer_id, poster_url))
    }

    pub(crate) async fn open_google_session(&self) -> anyhow::Result<Arc<GoogleSession>> {
        self.google()?.open_session().await
    }

    fn google(&self) -> anyhow::Result<&GoogleWallet> {
        self.google.as_ref().context("seller.google_wallet is not set")
    }

    /// Stores a pass at Google, and returns the link that saves it. The link cannot carry the pass
    /// itself, because Google calls only tokens of up to 1,800 characters safe.
    pub(crate) async fn make_google_link(
        &self,
        pass: &GooglePass,
        site: &str,
    ) -> anyhow::Result<String> {
        let google = self.google()?;
        let _place = google.places.try_acquire().or(Err(TOO_MANY))?;
        google.open_session().await?.store_pass(pass).await?;

        let object = json!({ "id": pass.object["id"], "classId": pass.class["id"] });
        let claims = json!({
            "iss": google.account.email,
            "aud": "google",
            "typ": "savetowallet",
            "iat": now().ms() / 1_000,
            "origins": [site],
            "payload": { "eventTicketObjects": [object] },
        });
        let token = google.sign(claims).await?;
        Ok(format!("{GOOGLE_SAVE_URL}/{token}"))
    }

    /// Gets a new token, and stores a draft. Google deletes no class, so it has a fixed id.
    pub(crate) async fn store_test_class(&self) -> anyhow::Result<()> {
        let google = self.google()?;
        let class = json!({
            "id": format!("{}.boxoffice-doctor", google.account.issuer_id),
            "issuerName": "Boxoffice",
            "reviewStatus": "DRAFT",
            "eventName": { "defaultValue": { "language": "en", "value": "Test of the shop" } },
        });
        google.open_new_session().await?.store_class(class).await
    }
}

impl GoogleWallet {
    async fn open_session(&self) -> anyhow::Result<Arc<GoogleSession>> {
        // Held during the call, so that a crowd asks for one token.
        let mut known = self.session.lock().await;
        if let Some(session) = known.as_ref().filter(|session| session.is_fresh()) {
            return Ok(session.clone());
        }
        Ok(known.insert(Arc::new(self.open_new_session().await?)).clone())
    }

    async fn open_new_session(&self) -> anyhow::Result<GoogleSession> {
        let assertion = self.sign(assertion_claims(&self.account, now())).await?;
        GoogleSession::open(&self.http, &self.account, &assertion).await
    }

    async fn sign(&self, claims: Value) -> anyhow::Result<String> {
        let account = self.account.clone();
        sign_in_turn(move || account.key.sign_token(&claims)).await
    }
}

async fn sign_in_turn<T: Send + 'static>(
    sign: impl FnOnce() -> Result<T, WalletPassError> + Send + 'static,
) -> anyhow::Result<T> {
    let turn = SIGNING.acquire().await?;
    let signing = tokio::task::spawn_blocking(move || {
        // Held by the thread, which goes on if the client leaves.
        let _turn = turn;
        sign()
    });
    Ok(signing.await??)
}

fn now() -> Timestamp {
    Timestamp::from_datetime(std::time::SystemTime::now().into())
}
