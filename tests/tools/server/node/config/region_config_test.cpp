#include "tools/server/node/config/region_settings.hpp"

#include <doctest/doctest.h>

#include "tools/server/node/config/config.hpp"
#include "tools/server/program/whole_program.hpp"

namespace node_tests {

using namespace bv::tools;

namespace {

/// The message of the config's only problem.
std::string region_problem_of(const std::string& text, const environment& variables = {}) {
  const auto config = read_config(text, "node.toml", variables, whole_program());
  REQUIRE_FALSE(config);
  REQUIRE(config.error().size() == 1);
  return config.error().front().message;
}

}  // namespace

TEST_CASE("config: a region needs its number, deployment, first role, nodes and certificates") {
  const environment valid{{"BV_REGION_NAME", "west"},       {"BV_REGION_NUMBER", "1"},
                          {"BV_REGION_DEPLOYMENT", "shop"}, {"BV_REGION_STARTS_AS", "follower"},
                          {"BV_REGION_NODES", "a:1, b:2"},  {"BV_REGION_INSECURE", "true"}};
  const auto config = read_config("[region]\nwrites = \"reject\"\n", "node.toml", valid, whole_program());
  REQUIRE(config);
  const auto& region = config->of<region_settings>();
  CHECK(region.link_name("a") == "a.west");
  CHECK(region.number == 1);
  CHECK(region.starts_as_primary == false);
  CHECK(region.nodes == std::vector<std::string>{"a:1", "b:2"});
  CHECK_FALSE(region.forwards_writes);

  for (const auto& left_out : valid) {
    CAPTURE(left_out.first);
    auto others = valid;
    std::erase(others, left_out);
    CHECK(region_problem_of("", others).starts_with("[region]"));
  }
  CHECK(region_problem_of("[region]\nname = \"West.1\"\n").find("lowercase") != std::string::npos);
  CHECK(region_problem_of("[region]\nurl = \"west.example\"\n", valid).find("not a URL") != std::string::npos);
  CHECK(region_problem_of("[region]\nkey = \"a.key\"\n", valid).find("contradict") != std::string::npos);
  CHECK(region_problem_of("[region]\nlisten = \"127.0.0.1:0\"\n", valid).find("fixed port") != std::string::npos);
  CHECK(region_problem_of("[region]\nlisten = \"127.0.0.1:8080\"\n", valid).find("same port") != std::string::npos);
  CHECK(region_problem_of("[node]\nid = \"" + std::string(60, 'a') + "\"\n", valid).find("at most 63") !=
        std::string::npos);
}

}  // namespace node_tests
