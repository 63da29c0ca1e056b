//! Errors with a documented exit code.

use crate::ClusterError;

/// The reason why a command failed, for scripts. Every other error ends with exit code 1.
#[derive(Debug, thiserror::Error)]
pub enum CommandFailure {
    /// A check failed: a test or the books. Exit code 1.
    #[error("{0}")]
    Check(String),
    /// Wrong usage that only the command itself can detect. Exit code 2.
    #[error("{0}")]
    Usage(String),
    /// No cluster is running, or it does not answer. Exit code 3.
    #[error("{0}")]
    Unreachable(String),
    /// A drill missed only limits of time, on a machine without processor time left. Exit code 4.
    #[error("{0}")]
    MachineTooSlow(String),
}

impl CommandFailure {
    /// Returns the exit code for an error, searching its whole chain of causes.
    pub fn exit_code(error: &anyhow::Error) -> u8 {
        let code = |cause: &(dyn std::error::Error + 'static)| {
            if let Some(failure) = cause.downcast_ref() {
                return Some(match failure {
                    CommandFailure::Check(_) => 1,
                    CommandFailure::Usage(_) => 2,
                    CommandFailure::Unreachable(_) => 3,
                    CommandFailure::MachineTooSlow(_) => 4,
                });
            }
            Some(match cause.downcast_ref()? {
                ClusterError::Missing(_) => 2,
                ClusterError::Unreachable(_) => 3,
            })
        };
        error.chain().find_map(code).unwrap_or(1)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use anyhow::Context as _;

    #[test]
    fn exit_codes_are_the_documented_ones_also_under_context() {
        let codes = [
            (anyhow::Error::from(CommandFailure::Check("c".into())), 1),
            (CommandFailure::Usage("u".into()).into(), 2),
            (CommandFailure::Unreachable("r".into()).into(), 3),
            (ClusterError::Missing("m".into()).into(), 2),
            (ClusterError::Unreachable("r".into()).into(), 3),
            (anyhow::anyhow!("anything else"), 1),
        ];
        for (error, code) in codes {
            let wrapped = Err::<(), _>(error).context("while doing something").unwrap_err();
            assert_eq!(CommandFailure::exit_code(&wrapped), code);
        }
    }
}
