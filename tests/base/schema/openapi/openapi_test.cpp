// What the document says; that it is valid OpenAPI is for the validators under openapi/ to say.
// Covers: base/schema/openapi/openapi_fixed.cpp base/schema/openapi/openapi_types.cpp
// Covers: base/schema/openapi/openapi_inspection.cpp
#include "base/schema/openapi/openapi.hpp"

#include <doctest/doctest.h>
#include <boost/json/parse.hpp>
#include <boost/json/value.hpp>

#include <algorithm>

#include "actors/shop/commerce/contracts/product.hpp"
#include "tests/base/schema/fixtures/sample.hpp"

using namespace bv;
using namespace bv::fixtures;
namespace json = boost::json;

namespace {

json::value made(const schema::openapi_options& options = {}) {
  const std::vector<const schema::aggregate_contract*> aggregates{&sample::contract::reflection()};
  const std::vector<const schema::query_contract*> queries{&contract_of(sample::find_samples{})};
  return json::parse(schema::openapi_document(aggregates, queries, options));
}

const json::value& at(const json::value& from, std::string_view pointer) {
  json::error_code wrong;
  const auto* found = from.find_pointer({pointer.data(), pointer.size()}, wrong);
  static const json::value nothing;
  return found ? *found : nothing;
}

bool lists(const json::value& array, std::string_view text) {
  const auto& all = array.as_array();
  return std::ranges::any_of(all, [&](const json::value& one) { return one.is_string() && one.as_string() == text; });
}

const std::string sample_schemas = "/components/schemas/tests.base.schema.fixtures.sample.";

}  // namespace

TEST_CASE("openapi: every offered command has its own route and the actor's") {
  const auto document = made();
  const auto& paths = document.at("paths").as_object();
  CHECK(paths.at("/api/samples/{id}/prices/{sku}").as_object().contains("put"));
  CHECK(paths.contains("/api/actors/sample/{id}/price"));
  CHECK(paths.contains("/api/actors/sample/{id}/store"));
  CHECK(paths.contains("/api/actors/sample/{id}/events"));
  CHECK(paths.at("/api/actors/sample/{id}").as_object().contains("get"));
  CHECK(paths.contains("/api/events/stream"));
  CHECK_FALSE(paths.contains("/api/actors/sample/{id}/close"));  // internal
  CHECK(at(document, "/paths/~1api~1samples/post/responses/201/headers/Location").is_object());
}

TEST_CASE("openapi: what the path gives is no part of the body, what the server makes can't be sent") {
  const auto document = made();
  const auto& body =
      at(document, "/paths/~1api~1samples~1{id}~1prices~1{sku}/put/requestBody/content/application~1json/schema");
  CHECK(body.at("properties").as_object().contains("price"));
  CHECK_FALSE(body.at("properties").as_object().contains("sku"));
  CHECK_FALSE(at(document, "/paths/~1api~1actors~1sample~1{id}~1audit/post").as_object().contains("requestBody"));
  CHECK(at(document, sample_schemas + "State/properties").as_object().contains("everything"));
  CHECK_FALSE(at(document, sample_schemas + "State/properties").as_object().contains("secret"));
  // But whoever sent the command is told.
  const auto& answer =
      at(document, "/paths/~1api~1samples/post/responses/201/content/application~1json/schema/anyOf/0");
  CHECK(lists(at(answer, "/allOf/1/required"), "ticket"));
}

TEST_CASE("openapi: pages for trying things out fill in no version that the entity does not have") {
  const auto document = made();
  for (const auto* name : {"IfMatch", "IfNew", "IfNoneMatch"}) {
    const auto& parameter = at(document, "/components/parameters/" + std::string(name)).as_object();
    CHECK_FALSE(parameter.contains("example"));
    CHECK_FALSE(parameter.contains("examples"));
    CHECK(parameter.at("schema").as_object().size() == 1);
  }
}

TEST_CASE("openapi: an id may be the client's own, and nobody who tries things out sends one by accident") {
  const auto document = made();
  const auto& open = at(document, sample_schemas + "Open");
  CHECK(at(open, "/properties/ticket/examples/0").is_null());
  CHECK(lists(at(open, "/properties/ticket/type"), "null"));
  CHECK_FALSE(open.as_object().contains("required"));
}

TEST_CASE("openapi: an answer has every field that has no reason to be absent") {
  const auto document = made();
  const auto& told = at(document, sample_schemas + "Everything/required");
  for (const auto* name : {"flag", "small", "note", "colour", "items", "words", "on"})
    CHECK_MESSAGE(lists(told, name), name);
  for (const auto* name : {"at", "item", "nickname", "tags", "secret"}) CHECK_MESSAGE(!lists(told, name), name);
  CHECK(lists(at(document, sample_schemas + "SamplePage/required"), "items"));
  CHECK(at(document, sample_schemas + "Everything/properties/note/type") == "string");
}

TEST_CASE("openapi: a request may leave out what has a default, or give it as null") {
  const auto document = made();
  const std::string given = sample_schemas + "EverythingInput/properties/";
  CHECK(at(document, sample_schemas + "EverythingInput/required").is_null());
  CHECK(at(document, given + "small/type") == json::array{"integer", "null"});
  CHECK(at(document, given + "colour/enum").as_array().back().is_null());
  CHECK(at(document, given + "item/anyOf/1/type") == "null");
  CHECK(at(document, given + "owner/type") == "string");  // where leaving it out acts
  CHECK(at(document, given + "owner/description").as_string().find("null is rejected") != std::string::npos);
  CHECK(at(document, sample_schemas + "Price/properties/sku/type") == "string");
}

TEST_CASE("openapi: in a PATCH null is for what can be taken away") {
  const std::vector<const schema::aggregate_contract*> aggregates{&commerce::product::contract::reflection()};
  const auto document = json::parse(schema::openapi_document(aggregates, {}, {}));
  const auto& patch =
      at(document, "/paths/~1api~1catalog~1products~1{id}/patch/requestBody/content/application~1json/schema/$ref")
          .as_string();
  const auto given = std::string(patch).substr(1) + "/properties/";
  CHECK(at(document, given + "description/type") == json::array{"string", "null"});
  CHECK(at(document, given + "name/type") == "string");
  CHECK(at(document, given + "price/anyOf").is_null());
}

TEST_CASE("openapi: limits, defaults and docs of fields reach their schemas") {
  const auto document = made();
  const std::string everything = sample_schemas + "EverythingInput/properties/";
  CHECK(at(document, everything + "count/minimum") == 1);
  CHECK(at(document, everything + "count/maximum") == 10);
  CHECK(at(document, everything + "small/description") == "If omitted: -7.");
  CHECK(at(document, everything + "colour/description") == "If omitted: \"darkGreen\".");
  CHECK(at(document, everything + "nickname/minLength") == 2);
  CHECK(at(document, everything + "at/format") == "date-time");
  CHECK(at(document, everything + "items/maxItems") == 40);
  CHECK(at(document, everything + "blob/contentEncoding") == "base64");
  const auto& parameters = at(document, "/paths/~1api~1samples/get/parameters").as_array();
  REQUIRE(parameters.size() == 8);
  CHECK(parameters[1].at("name") == "limit");
  CHECK(parameters[1].at("schema").at("default") == 20);
  CHECK(parameters[1].at("schema").at("maximum") == 100);
}

TEST_CASE("openapi: who asks is named as the node's auth mode wants it") {
  CHECK(at(made(), "/components/securitySchemes/user/name") == "X-User-Id");
  const auto document = made({.users_by_header = false});
  CHECK(at(document, "/components/securitySchemes/token/scheme") == "bearer");
  CHECK(at(document, "/paths/~1api~1samples~1{id}/get/security/0/token").as_array().empty());
  CHECK(at(document, "/paths/~1api~1samples~1{id}/get/x-scope") == "sample:read");
}

TEST_CASE("openapi: what a page fills in by itself can be sent as it is") {
  const auto document = made();
  // A page for trying things out sends a parameter's example: with a version there, the first command is refused.
  for (const auto& one : document.at("components").at("parameters").as_object()) {
    CHECK_FALSE_MESSAGE(one.value().as_object().contains("example"), one.key());
    CHECK_FALSE_MESSAGE(one.value().at("schema").as_object().contains("example"), one.key());
  }
  const auto& line = at(document, "/paths/~1api~1commands/post/requestBody/content/application~1x-ndjson/example");
  CHECK(line.at("entity") == "note/alice");
  // Nor does it invent numbers and letters where the contract knows better ones.
  const std::string given = sample_schemas + "EverythingInput/properties/";
  CHECK(at(document, given + "large/minimum").is_null());
  CHECK(at(document, given + "huge/minimum") == 0);
  CHECK(at(document, given + "signed/minimum") == -5);
  const auto& product = json::parse(schema::openapi_document(
      std::vector<const schema::aggregate_contract*>{&commerce::product::contract::reflection()}, {}, {}));
  CHECK(at(product, "/components/schemas/commerce.product.Update/properties/category/examples/0") == "category");
}
