//! `seller.languages` and `[[seller.texts]]`: the shop's languages, and the seller's Fluent files.

use common::config::ConfigError;
use common_api::InvalidField;
use documents::texts::{LanguageFiles, ShopLanguages, TextFile};
use serde::Deserialize;
use std::collections::BTreeSet;
use std::fs::File;
use std::io::Read as _;
use std::path::{Path, PathBuf};

use super::seller::SellerConfig;
use crate::limits::{SELLER_LANGUAGES_MAX, TEXT_FILE_MAX_BYTES};

/// `[[seller.texts]]`
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SellerTextsConfig {
    /// Tag of a built-in language or of a new one, such as `de` or `nl`.
    pub language: String,
    /// Fluent file with texts of pages, mails and PDF files. A node reads it when it starts.
    pub text_file: Option<PathBuf>,
    /// Fluent file with the texts that differ at a gate.
    pub gate_file: Option<PathBuf>,
}

impl SellerTextsConfig {
    pub(super) fn paths(&mut self) -> impl Iterator<Item = &mut PathBuf> {
        self.text_file.iter_mut().chain(&mut self.gate_file)
    }

    fn read(&self) -> Result<LanguageFiles, ConfigError> {
        let shop = self.text_file.as_deref().map(|it| read_file("seller.texts.text_file", it));
        let gate = self.gate_file.as_deref().map(|it| read_file("seller.texts.gate_file", it));
        Ok(LanguageFiles {
            tag: self.language.clone(),
            shop: shop.transpose()?.unwrap_or_default(),
            gate: gate.transpose()?,
        })
    }
}

fn read_file(key: &str, path: &Path) -> Result<TextFile, ConfigError> {
    let refuse = |problem: String| ConfigError::in_file(key, path, problem);
    let mut bytes = Vec::new();
    File::open(path)
        .and_then(|file| file.take(TEXT_FILE_MAX_BYTES as u64 + 1).read_to_end(&mut bytes))
        .map_err(|error| refuse(error.to_string()))?;
    if bytes.len() > TEXT_FILE_MAX_BYTES {
        return Err(refuse(format!("is larger than {TEXT_FILE_MAX_BYTES} bytes")));
    }
    TextFile::parse(&path.to_string_lossy(), &bytes).map_err(|error| refuse(error.to_string()))
}

impl SellerConfig {
    pub(super) fn check_texts(&self) -> Result<(), InvalidField> {
        let mut without_files = self.languages.clone();
        without_files.retain(|tag| self.texts.iter().all(|own| own.language != *tag));
        ShopLanguages::new(&without_files, &[])
            .map_err(|error| InvalidField::new("seller.languages", error.to_string()))?;

        let mut seen = BTreeSet::new();
        let problem = match self.texts.iter().map(|it| &it.language).find(|it| !seen.insert(*it)) {
            Some(tag) => format!("names {tag} twice: join its files"),
            None if self.texts.len() <= SELLER_LANGUAGES_MAX => return Ok(()),
            None => format!("may have at most {SELLER_LANGUAGES_MAX} languages"),
        };
        Err(InvalidField::new("seller.texts", problem))
    }

    pub(crate) fn read_languages(&self) -> Result<ShopLanguages, ConfigError> {
        let files = self.texts.iter().map(SellerTextsConfig::read);
        let files = files.collect::<Result<Vec<_>, _>>()?;
        let languages = ShopLanguages::new(&self.languages, &files).map_err(|error| {
            let (origin, problem) = ("the configuration".to_owned(), error.to_string());
            ConfigError { key: "seller.texts".to_owned(), origin, problem }
        })?;
        for warning in &languages.warnings {
            tracing::warn!(warning = warning.as_str(), "config.seller_texts");
        }
        Ok(languages)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_bad_file_or_language_is_refused_with_its_key() {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("de.ftl");
        let text_file = Some(file.clone());
        let texts =
            vec![SellerTextsConfig { language: "de".into(), text_file, gate_file: None }; 2];
        let mut seller = SellerConfig { languages: vec!["nl".into()], texts, ..Default::default() };
        let unknown = seller.check_texts().unwrap_err().to_string();
        assert!(unknown.starts_with("seller.languages: there are no texts in \"nl\""), "{unknown}");
        seller.languages.clear();
        assert!(seller.check_texts().unwrap_err().to_string().contains("names de twice"));

        let refusal = || seller.read_languages().map(|_| ()).unwrap_err();
        assert_eq!(refusal().key, "seller.texts.text_file");
        for (content, expected) in [
            ("\n".repeat(TEXT_FILE_MAX_BYTES + 1), "seller.texts.text_file: is larger than"),
            ("\nfree: Gratis".to_owned(), "seller.texts.text_file: line 2: "),
            ("language-tag = en".to_owned(), "seller.texts: the file of de has another"),
        ] {
            std::fs::write(&file, content).unwrap();
            let ConfigError { key, problem, .. } = refusal();
            assert!(format!("{key}: {problem}").starts_with(expected), "{key}: {problem}");
        }
    }
}
