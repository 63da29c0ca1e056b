//! The shop's settings in a running node. Each change prepares what pages, mails and wallets need,
//! so a request only loads a pointer.

use documents::seller::Seller;
use documents::texts::{PageLanguage, ShopLanguages};
use parking_lot::Mutex;
use region_api::shop::{NodeShop, ShopKey, ShopLanguage, ShopSettings};
use std::sync::Arc;
use tokio::sync::watch;

use super::AppState;
use super::shop_brand::ShopBrand;
use crate::config::SellerValues;
use crate::limits::VITALS_QUERY_TIMEOUT;

/// The seller in the node's file, and the settings that replace its values.
pub(crate) struct ShopService {
    file: SellerValues,
    applied: watch::Sender<AppliedShop>,
    /// Of the settings that this node has last read from the database, or written to it.
    stored_digest: Mutex<String>,
}

/// The settings that the node obeys.
#[derive(Default)]
struct AppliedShop {
    settings: ShopSettings,
    /// The keys that have a value, from the settings or the file.
    keys: Vec<String>,
}

impl ShopService {
    pub(crate) fn new(file: SellerValues) -> Self {
        Self { file, applied: watch::Sender::default(), stored_digest: Mutex::default() }
    }

    /// The arbiters send their settings until this is their digest, so a failed write is repeated.
    pub(crate) fn digest(&self) -> String {
        self.stored_digest.lock().clone()
    }

    pub(crate) fn keys(&self) -> Vec<String> {
        self.applied.borrow().keys.clone()
    }
}

impl AppState {
    /// The seller as documents name it now.
    pub(crate) fn seller(&self) -> Seller {
        let is_test = self.payments.provider().has_test_key();
        Seller { is_test, ..self.pages.brand().config.seller() }
    }

    /// Obeys the settings that the region has stored.
    pub(crate) async fn load_shop(&self) -> Result<(), store::db::DbError> {
        let settings = store::shop_settings::load(&self.db).await?;
        *self.shop.stored_digest.lock() = settings.digest();
        self.apply_shop(settings);
        Ok(())
    }

    /// Obeys the arbiters' settings, also while the database is away.
    pub(crate) async fn receive_shop(self: &Arc<Self>, settings: ShopSettings) {
        if settings != self.shop.applied.borrow().settings {
            let (app, settings) = (self.clone(), settings.clone());
            // Scales and compresses logos.
            match tokio::task::spawn_blocking(move || app.apply_shop(settings)).await {
                Ok(()) => tracing::info!("shop.settings_changed"),
                Err(error) => {
                    tracing::error!(%error, "shop.settings_not_applied");
                    return self.shop.stored_digest.lock().clear();
                }
            }
        }

        let stored = store::shop_settings::store(&self.db, &settings);
        let digest = match tokio::time::timeout(VITALS_QUERY_TIMEOUT, stored).await {
            Ok(Ok(())) => settings.digest(),
            Ok(Err(_)) | Err(_) => {
                tracing::warn!("shop.settings_not_stored");
                String::new()
            }
        };
        *self.shop.stored_digest.lock() = digest;
    }

    fn apply_shop(&self, settings: ShopSettings) {
        let values = self.shop.file.with(&settings);
        let (config, mail_logo) = (&values.config, values.mail_logo.as_ref());
        if let Some(mailer) = &self.mailer {
            mailer.change_brand(config.mail_brand(mail_logo));
        }
        self.wallets.change_logo(mail_logo);
        ShopLanguages::current().offer(&config.languages);
        self.pages.change_brand(ShopBrand::new(config, values.logo.clone()));

        let given = values.to_settings();
        let keys = ShopKey::ALL.iter().filter(|key| given.get(**key).is_some());
        let keys = keys.map(|key| key.name.to_owned()).collect();
        self.shop.applied.send_replace(AppliedShop { settings, keys });
    }

    /// Both sources of the settings, for operators.
    pub(crate) fn describe_shop(&self) -> NodeShop {
        let language =
            |it: &PageLanguage| ShopLanguage { tag: it.tag.clone(), name: it.name.clone() };
        NodeShop {
            base_url: self.public_url.clone(),
            file: self.shop.file.to_settings().described(),
            document: self.shop.applied.borrow().settings.described(),
            languages: PageLanguage::all().iter().map(language).collect(),
            checks_humans: self.human_check.is_some(),
        }
    }

    /// Issues invoices in the name of the present seller. Without one, their orders stay due.
    pub(crate) async fn issue_invoices(self: Arc<Self>) {
        let mut changes = self.shop.applied.subscribe();
        while !self.shutdown.is_cancelled() {
            let stop = self.shutdown.child_token();
            let numbering = async {
                if let Some(seller) = self.invoice_seller() {
                    let services = self.services.clone();
                    orders::invoices::numbering::run(services, seller, stop.clone()).await;
                }
            };
            let change = async {
                stop.run_until_cancelled(changes.changed()).await;
                stop.cancel();
            };
            tokio::join!(numbering, change);
        }
    }
}
