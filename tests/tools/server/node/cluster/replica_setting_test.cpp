#include "tools/server/node/cluster/replica_setting.hpp"

#include <doctest/doctest.h>

namespace replica_setting_tests {

using bv::tools::cluster_settings;

bv::runtime::membership::view view_with(std::uint16_t replicas, std::size_t nodes) {
  bv::runtime::membership::view view{.version = 1, .state = {.replicas = replicas}};
  view.state.nodes.resize(nodes);
  return view;
}

TEST_CASE("replica setting: a difference is reported with both remedies, once the log is known") {
  const cluster_settings settings{.seeds = {"a:1", "b:1", "c:1"}, .replicas = 3};
  CHECK(replica_warnings(settings, view_with(3, 5)).empty());
  auto view = view_with(5, 5);
  CHECK(replicas_differ(settings, view));
  const auto warning = replica_warnings(settings, view).at(0);
  CHECK(warning.find("set replicas = 5 with at least 5 seeds") != std::string::npos);
  CHECK(warning.find("`bv admin replicas 3`") != std::string::npos);
  view.version = 0;
  CHECK_FALSE(replicas_differ(settings, view));
  CHECK(replica_warnings(settings, view).empty());
}

TEST_CASE("replica setting: other copies than the cluster's are reported") {
  const cluster_settings settings{.seeds = {"a:1", "b:1", "c:1"}, .replicas = 3, .partial = true};
  auto view = view_with(3, 5);
  CHECK(copies_differ(settings, view));
  CHECK(replica_warnings(settings, view).at(0).ends_with("`bv admin copies replicas`"));
  view.state.partial = true;
  CHECK(replica_warnings(settings, view).empty());
}

TEST_CASE("replica setting: one replica is reported only with several nodes") {
  const cluster_settings settings{.seeds = {"a:1"}, .replicas = 1};
  CHECK(replica_warnings(settings, view_with(1, 1)).empty());
  CHECK(replica_warnings(settings, view_with(1, 2)).at(0).find("add a third node") != std::string::npos);
  CHECK(replica_warnings(settings, view_with(1, 3)).at(0).ends_with(": run `bv admin replicas 3`"));
}

}  // namespace replica_setting_tests
