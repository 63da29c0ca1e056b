//! The options of `ops test`, and what each selection builds and runs.

use starter::build_profile::BuildProfile;

/// The crate whose tests start programs of other crates.
const SYSTEM_TESTS: &str = "tests";
/// Selected beside any crate, so that no dependency is compiled again. See its `Cargo.toml`.
const FEATURES: &str = "workspace-features";

/// Arguments of `ops test`.
#[derive(Debug, clap::Args)]
pub struct TestArgs {
    /// Run only tests whose name contains one of these texts, and skip all other checks
    filters: Vec<String>,
    /// Build and run only the tests of this crate, and skip all other checks. May be repeated
    #[arg(long = "package", short = 'p', value_name = "CRATE")]
    packages: Vec<String>,
    /// Build and run only the crate's unit tests
    #[arg(long, requires = "packages")]
    lib: bool,
    /// Build and run only this test program of the crate, such as `main` or `cluster`
    #[arg(long, requires = "packages", value_name = "PROGRAM")]
    test: Option<String>,
    /// Check formatting, lints and house rules, and run the tests that start no region, except
    /// for the long searches of the quota model and simulator
    #[arg(long)]
    quick: bool,
    /// Run only the long searches and scenarios, at full size. Other runs have a small form of each
    #[arg(long, conflicts_with_all = ["quick", "docker"])]
    long: bool,
    /// Run only the tests that need the whole cluster in containers. Other runs leave them out
    #[arg(long, conflicts_with_all = ["filters", "packages", "quick"])]
    docker: bool,
}

impl TestArgs {
    /// Whether formatting, lints and dependencies are checked.
    pub(super) fn has_source_checks(&self) -> bool {
        self.is_whole_tier() && !self.long
    }

    /// Whether the run has tests of all crates, without a filter on their names.
    pub(super) fn is_whole_tier(&self) -> bool {
        self.filters.is_empty() && self.packages.is_empty() && !self.docker
    }

    /// The build of the servers and `ops` that the tests start, unless Cargo makes it with the
    /// selected crates.
    pub(super) fn programs_to_build(&self) -> Option<BuildProfile> {
        if self.docker {
            return Some(BuildProfile::Release);
        }
        self.names_system_tests().then_some(BuildProfile::Everyday)
    }

    pub(super) fn may_run_house_rules(&self) -> bool {
        self.packages.is_empty() || self.names_system_tests()
    }

    fn names_system_tests(&self) -> bool {
        self.packages.iter().any(|package| package == SYSTEM_TESTS)
    }

    /// The arguments of `cargo nextest run` that select the tests.
    pub(super) fn nextest_arguments(&self) -> Vec<&str> {
        let mut arguments =
            if self.packages.is_empty() { vec!["--workspace"] } else { vec!["-p", FEATURES] };
        arguments.extend(self.packages.iter().flat_map(|package| ["-p", package]));

        if self.lib {
            arguments.push("--lib");
        }
        if let Some(program) = &self.test {
            arguments.extend(["--test", program]);
        } else if !self.lib {
            // Without it, Cargo also builds the examples.
            arguments.push("--tests");
        }

        if self.quick {
            arguments.extend(["--profile", "quick"]);
        }
        if self.long {
            arguments.extend(["--profile", "long"]);
        }
        if self.docker {
            arguments.extend(["--run-ignored", "only", "in_containers"]);
        }
        arguments.extend(self.filters.iter().map(String::as_str));
        arguments
    }

    /// The error for a selection without any test.
    pub(super) fn no_match_error(&self) -> String {
        match &self.filters[..] {
            [] => "the selection contains no test".to_owned(),
            filters => format!("no selected test has `{}` in its name", filters.join("` or `")),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use clap::{Args as _, FromArgMatches as _};

    fn parse(line: &str) -> Result<TestArgs, clap::Error> {
        let command = TestArgs::augment_args(clap::Command::new("test").no_binary_name(true));
        TestArgs::from_arg_matches(&command.try_get_matches_from(line.split_whitespace())?)
    }

    #[test]
    fn each_tier_selects_its_tests_and_checks() {
        for (line, nextest, has_source_checks) in [
            ("", "--workspace --tests", true),
            ("--quick", "--workspace --tests --profile quick", true),
            ("--long", "--workspace --tests --profile long", false),
            ("--long seeds", "--workspace --tests --profile long seeds", false),
            ("join hold", "--workspace --tests join hold", false),
            ("-p sale hold", "-p workspace-features -p sale --tests hold", false),
            ("-p edge --lib", "-p workspace-features -p edge --lib", false),
            ("-p tests --test pages", "-p workspace-features -p tests --test pages", false),
            ("--docker", "--workspace --tests --run-ignored only in_containers", false),
        ] {
            let args = parse(line).unwrap();
            assert_eq!(args.nextest_arguments().join(" "), nextest);
            assert_eq!(args.has_source_checks(), has_source_checks, "{line}");
        }
    }

    #[test]
    fn servers_are_built_only_for_the_tests_that_start_them() {
        let build = |line| parse(line).unwrap().programs_to_build();
        assert_eq!(build("-p tests"), Some(BuildProfile::Everyday));
        assert_eq!(build("--docker"), Some(BuildProfile::Release));
        assert_eq!(build("-p sale"), None);
    }

    #[test]
    fn contradicting_options_are_refused() {
        for line in
            ["--docker --quick", "--long --quick", "--docker join", "--docker -p edge", "--lib"]
        {
            assert!(parse(line).is_err(), "{line}");
        }
    }
}
