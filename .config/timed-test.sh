#!/bin/bash
# Runs a test, and appends its processor time in ms to the file that `cargo ops test` names.
# Not sh, which drops variables such as CARGO_BIN_EXE_simulate-quota.

# A test may read all variables with this prefix as configuration.
records=${BOXOFFICE_TEST_TIMES:-/dev/null}
unset BOXOFFICE_TEST_TIMES
"$@"
status=$?

# Fields 16 and 17 of proc_pid_stat(5): hundredths of a second of all children that were waited for.
read -ra stat </proc/$$/stat
echo "$((10 * (stat[15] + stat[16]))) $NEXTEST_BINARY_ID $NEXTEST_TEST_NAME" >>"$records"
exit $status
