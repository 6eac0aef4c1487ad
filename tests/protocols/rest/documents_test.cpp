// covers: protocols/rest/service.cpp
#include "protocols/rest/documents.hpp"

#include <boost/json/parse.hpp>

#include "protocols/http/packing/gzip.hpp"
#include "tests/protocols/rest/coupon_fixture.hpp"

namespace rest_tests {

using namespace bv;
using namespace bv::rest::test;
using http::gunzip;

TEST_CASE("rest: two contracts that claim the same route are refused") {
  coupon_server s;
  edge::environment around;
  http::server port(around);
  around.http = port.places();
  edge::door twice({s.node, s.node, {&coupon_contract::reflection(), &coupon_contract::reflection()}});
  const auto started = rest::service(around).serve(twice);
  REQUIRE_FALSE(started);
  CHECK(started.error().code == "route_taken");
}

TEST_CASE("documents: OpenAPI is made of the contracts, kept, packed and tagged") {
  coupon_server s;
  const auto answer = s.ask("GET", "/openapi.json");
  CHECK(answer.status == 200);
  CHECK(answer.field("Content-Type") == "application/json");
  const auto document = boost::json::parse(answer.body);
  CHECK(document.at("openapi").as_string() == "3.1.0");
  const auto& paths = document.at("paths").as_object();
  CHECK(paths.contains("/api/coupons/{id}"));
  CHECK(paths.contains("/api/actors/coupon/{id}/issue"));
  CHECK_FALSE(paths.contains("/api/actors/coupon/{id}/expire"));
  CHECK(s.ask("GET", "/openapi.json", "If-None-Match: " + answer.field("ETag") + "\r\n").status == 304);
  const auto packed = s.ask("GET", "/openapi.json", "Accept-Encoding: gzip\r\n");
  CHECK(packed.field("Content-Encoding") == "gzip");
  CHECK(packed.field("ETag") != answer.field("ETag"));
  CHECK(gunzip(packed.body, 1 << 20) == answer.body);
}

TEST_CASE("documents: every route of the contracts that OpenAPI shows is there") {
  coupon_server s;
  const auto document = boost::json::parse(s.ask("GET", "/openapi.json").body);
  int routes = 0;
  for (const auto& [path, operations] : document.at("paths").as_object()) {
    std::string target(path);
    for (auto open = target.find('{'); open != target.npos; open = target.find('{'))
      target.replace(open, target.find('}') - open + 1, "x");
    const auto allow = s.ask("OPTIONS", target).field("Allow");
    for (const auto& [verb, operation] : operations.as_object()) {
      std::string name(verb);
      for (auto& c : name) c = static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
      CAPTURE(target);
      CHECK(allow.find(name) != allow.npos);
      ++routes;
    }
  }
  CHECK(routes > 15);
}

TEST_CASE("documents: Swagger UI comes from the node itself") {
  coupon_server s;
  const auto root = s.ask("GET", "/");
  CHECK(root.status == 307);
  CHECK(root.field("Location") == "/docs");
  const auto page = s.ask("GET", "/docs", "Accept: text/html\r\n");
  CHECK(page.field("Content-Type") == "text/html; charset=utf-8");
  CHECK(page.field("Content-Security-Policy").find("script-src 'self';") != std::string::npos);
  for (auto at = page.body.find("\"/docs/"); at != std::string::npos; at = page.body.find("\"/docs/", at + 1)) {
    const auto target = page.body.substr(at + 1, page.body.find('"', at + 1) - at - 1);
    CAPTURE(target);
    const auto asset = s.ask("GET", target, "Accept-Encoding: gzip\r\n");
    CHECK(asset.status == 200);
    CHECK(asset.field("Content-Encoding") == "gzip");
  }
  CHECK(s.ask("GET", "/docs/swagger-ui-bundle.js").body.size() > 1'000'000);
  CHECK(s.ask("GET", "/docs/../server.cpp").status == 404);
}

TEST_CASE("documents: the index names types, their routes and queries") {
  coupon_server s;
  const auto index = boost::json::parse(s.ask("GET", "/api").body);
  CHECK(index.at("types").at(0).at("type").as_string() == "coupon");
  CHECK(index.at("types").at(0).at("routes").as_array().size() == 5);
  CHECK(index.at("queries").at(0).at("path").as_string() == "/api/coupons");
}

}  // namespace rest_tests
