#include "tools/server/node/config/shared_settings.hpp"

#include <doctest/doctest.h>

#include "base/text/split.hpp"
#include "tools/server/program/whole_program.hpp"

namespace bv::tools::shared_settings_tests {

shared_settings shared_by(const std::string& text, sharing_scope scope = sharing_scope::cluster) {
  const auto config = read_config(text, "node.toml", {}, whole_program()).value();
  return {config, with_apps(whole_program(), config.node.apps).value(), scope};
}

std::string differences(const std::string& own, const std::string& peer, sharing_scope scope = sharing_scope::cluster) {
  return join(shared_by(own, scope).differences(shared_by(peer, scope).digests()), ", ");
}

TEST_CASE("shared settings: the keys that differ are named") {
  CHECK(differences("retention.keep = ['cart 90d']", "shop.reorder_point = 1") ==
        "[retention] keep, [shop] reorder_point");
  CHECK(differences("limits.per_day = ['10 USD']", "limits.per_day = ['100.00 USD']") == "[limits] per_day");
  CHECK(differences("node.clock_tolerance_ms = 604800000", "storage.durability = 'os'") ==
        "[node] clock_tolerance_ms, [storage] durability");
  CHECK(differences("auth.operators = []", "") == "[auth] operators");
  CHECK(differences("", "services.erp.url = 'https://a'") == "[services.NAME]");
}

TEST_CASE("shared settings: the way of writing a value makes no difference") {
  CHECK(differences("retention.way_back = '1d'", "").empty());
  CHECK(differences("retention.keep = ['a 2d', 'b 1h']", "retention.keep = ['b 60m', 'a 48h']").empty());
  CHECK(differences("limits.per_day = ['10 USD']", "limits.per_day = ['10.00 USD']").empty());
  CHECK(differences("backup.url = 's3://bucket/a/'", "backup.url = 's3://bucket/a'").empty());
}

TEST_CASE("shared settings: those of one machine or one region may differ") {
  CHECK(differences("node.threads = 2\nservices.erp.url = 'https://a'", "services.erp.url = 'https://b'").empty());
  CHECK(differences("backup.url = 's3://east'", "retention.way_back = '1h'", sharing_scope::both_regions) ==
        "[retention] way_back");
}

TEST_CASE("shared settings: a setting that the peer does not announce is not compared") {
  CHECK(differences("shop.reorder_point = 1", "node.apps = []").empty());
  CHECK(shared_by("retention.way_back = '1h'").differences({}).empty());
}

}  // namespace bv::tools::shared_settings_tests
