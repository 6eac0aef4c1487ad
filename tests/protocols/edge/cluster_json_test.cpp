#include "protocols/edge/cluster_json.hpp"

#include <doctest/doctest.h>

#include "tests/protocols/edge/empty_log.hpp"

namespace edge_tests {

using namespace bv;
using edge::cluster_json;

TEST_CASE("cluster as JSON: a node that is alone leads its shards") {
  const edge::test::empty_log log(2);
  CHECK(cluster_json({}, log, "n1") ==
        R"({"nodes":[{"id":"n1","standing":"active","self":true,"reached":true}],)"
        R"("shards":[{"shard":0,"leader":"n1","lastOffset":7},{"shard":1,"leader":"n1","lastOffset":7}]})");
}

TEST_CASE("cluster as JSON: a linked node has a transport") {
  runtime::cluster_status seen;
  seen.nodes = {{.node = runtime::node_id{2}, .name = "b", .reached = true, .transport = "caf"}};
  CHECK(cluster_json(seen, edge::test::empty_log(0), "a") ==
        R"({"nodes":[{"id":"b","standing":"active","transport":"caf","self":false,"reached":true}],"shards":[]})");
}

TEST_CASE("cluster as JSON: nodes by name, and who leads where") {
  const edge::test::empty_log log(2);
  runtime::cluster_status seen;
  seen.feature_level = 3;
  seen.nodes = {{runtime::node_id{1}, "a", "127.0.0.1:9101", true, true},
                {runtime::node_id{2}, "b", "127.0.0.1:9102", false, false}};
  seen.shards.resize(2);
  seen.shards[0].leader = runtime::node_id{2};
  seen.shards[0].term = storage::term_number{5};
  seen.shards[1].repairing = true;
  CHECK(
      cluster_json(seen, log, "a") ==
      R"({"featureLevel":3,"nodes":[{"id":"a","address":"127.0.0.1:9101","standing":"active","self":true,"reached":true},)"
      R"({"id":"b","address":"127.0.0.1:9102","standing":"active","self":false,"reached":false}],)"
      R"("shards":[{"shard":0,"leader":"b","lastOffset":7,"term":5},{"shard":1,"leader":"","lastOffset":7,"term":0,"mending":true}]})");
}

}  // namespace edge_tests
