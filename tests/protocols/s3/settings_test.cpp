// No case sends a request.
#include "protocols/s3/settings.hpp"

#include <doctest/doctest.h>

#include <map>

namespace bv::s3 {
namespace {

variable_reader with_variables(std::map<std::string, std::string> variables) {
  return [variables = std::move(variables)](const char* name) {
    return variables.contains(name) ? variables.at(name) : std::string();
  };
}

std::string chosen_host(const settings& chosen, const variable_reader& variable = with_variables({})) {
  const auto server = server_of(chosen, "shop", variable);
  return server ? http_client::host_field_of(*server) : server.error().code;
}

std::string key_with_problem(const settings& chosen) {
  config::values all;
  all.of<settings>() = chosen;
  const auto problems = table().check(all);
  return problems.empty() ? "none" : problems.front().context;
}

TEST_CASE("s3 settings: a URL names a bucket and an optional prefix") {
  CHECK(to_url(parse_location("s3://shop").value()) == "s3://shop");
  CHECK(parse_location("s3://my.shop/eu/prod/").value() == location{"my.shop", "eu/prod"});
  for (const auto* url : {"", "shop", "s3://", "s3://Shop", "s3://shop//a", "s3://shop/../a", "s3://shop/a b",
                          "s3://id:secret@shop", "https://shop"})
    CHECK_MESSAGE(!parse_location(url).has_value(), url);
  CHECK_FALSE(parse_location("s3://shop/" + std::string(700, 'a')).has_value());
}

TEST_CASE("s3 settings: an absolute path other than the root names a folder") {
  CHECK(to_url(parse_location("/mnt//backups/shop/").value()) == "/mnt/backups/shop");
  CHECK_FALSE(parse_location("/").has_value());
}

TEST_CASE("s3 settings: the endpoint comes from the config, then from the environment, and has no default") {
  settings chosen;
  CHECK(chosen_host(chosen) == "config_value");
  std::map<std::string, std::string> variables;
  variables["AWS_ENDPOINT_URL"] = "https://all.invalid";
  CHECK(chosen_host(chosen, with_variables(variables)) == "all.invalid");
  variables["AWS_ENDPOINT_URL_S3"] = "https://s3.invalid:8443/";
  CHECK(chosen_host(chosen, with_variables(variables)) == "s3.invalid:8443");
  chosen.endpoint = "https://config.invalid";
  CHECK(chosen_host(chosen, with_variables(variables)) == "config.invalid");
  chosen.addressing = addressing_style::virtual_host;
  CHECK(chosen_host(chosen) == "shop.config.invalid");
}

TEST_CASE("s3 settings: plain HTTP to another machine needs `insecure`, and an endpoint has no path") {
  settings chosen;
  chosen.endpoint = "http://storage.invalid:9000";
  CHECK(chosen_host(chosen) == "config_value");
  chosen.insecure = true;
  CHECK(chosen_host(chosen) == "storage.invalid:9000");
  chosen.endpoint += "/shop";
  CHECK(chosen_host(chosen) == "config_value");
}

TEST_CASE("s3 settings: keys that depend on each other are checked together") {
  settings chosen;
  CHECK(key_with_problem(chosen) == "none");
  chosen.schedule = "0 3 * * *";
  CHECK(key_with_problem(chosen) == "schedule");
  chosen.url = {"shop", "prod"};
  CHECK(key_with_problem(chosen) == "none");
  chosen.zone = "Europe/Atlantis";
  CHECK(key_with_problem(chosen) == "zone");
  chosen.schedule = "sometimes";
  CHECK(key_with_problem(chosen) == "schedule");
  chosen.schedule.clear();
  chosen.access_key_id = "env:ID";
  CHECK(key_with_problem(chosen) == "access_key_id");
  chosen.secret_access_key = "vault:kv/s3#secret";
  CHECK(key_with_problem(chosen) == "secret_access_key");
}

}  // namespace
}  // namespace bv::s3
