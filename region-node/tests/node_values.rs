//! Checks the constants that the tests of other crates use instead of linking the node.

use region_node::limits;
use tests::node_values;

#[test]
fn other_tests_use_the_fail_points_and_limits_of_the_node() {
    assert_eq!(node_values::fail_points(), region_node::fail_points::ALL);
    assert_eq!(node_values::REFUSED_CREDENTIALS_FREE, limits::REFUSED_CREDENTIALS_FREE);
    assert_eq!(node_values::REFUSED_CREDENTIALS_EVERY, limits::REFUSED_CREDENTIALS_EVERY);
}
