#include "tools/server/lua/defined/definitions.hpp"

#include <doctest/doctest.h>
#include <stdlib.h>

#include <filesystem>

#include "base/schema/evolution/stored_meaning.hpp"
#include "tests/tools/server/lua/defined/coupon.hpp"
#include "tools/server/lua/defined/declaration.hpp"
#include "tools/server/lua/defined/exported.hpp"

namespace repl_defined_tests {

using namespace bv;
using namespace bv::repl;
using namespace bv::test;

namespace {

struct data_folder {
  data_folder() { REQUIRE(mkdtemp(path.data())); }
  ~data_folder() { std::filesystem::remove_all(path); }
  std::string path = (std::filesystem::temp_directory_path() / "bv-test-XXXXXX").string();
};

result<void> define(definitions& all, const actor_definition& what) {
  BV_TRY(all.take(what));
  return all.keep(what);
}

}  // namespace

TEST_CASE("lua definitions: a restart finds them") {
  const data_folder folder;
  auto all = definitions::open(folder.path);
  REQUIRE(all);
  REQUIRE(define(*all, lua_coupon()));
  const auto again = definitions::open(folder.path);
  REQUIRE(again);
  REQUIRE(again->find("coupon"));
  CHECK(again->find("coupon")->contract_text == all->find("coupon")->contract_text);
  CHECK(again->domains()->front().aggregates.size() == 1);
}

TEST_CASE("lua definitions: a version that could not read what is stored is refused, and all stays") {
  const data_folder folder;
  auto all = definitions::open(folder.path);
  REQUIRE(define(*all, lua_coupon()));
  auto other = lua_coupon();
  other.declaration["state"].as_object()["percent"] = "text";
  const auto refused = define(*all, other);
  REQUIRE_FALSE(refused);
  CHECK(refused.error().code == "schema_incompatible");
  CHECK(refused.error().message.find("percent") != std::string::npos);
  CHECK(definitions::open(folder.path)->find("coupon")->contract_text == all->find("coupon")->contract_text);
  other = lua_coupon();
  other.declaration["state"].as_object()["about"] = "text";
  CHECK(define(*all, other));
}

TEST_CASE("lua definitions: the skeleton names what is to be written") {
  const data_folder folder;
  auto all = definitions::open(folder.path);
  REQUIRE(define(*all, lua_coupon()));
  const auto text = export_aggregate(*all->find("coupon"), {})->source;
  CHECK(text.find("decision decide(const state& /*current*/, const issue& /*cmd*/, const runtime::context& /*ctx*/)") !=
        std::string::npos);
  CHECK(text.find("void evolve(state& /*current*/, const redeemed& /*evt*/)") != std::string::npos);
  CHECK(text.find("//             decide = function(state, command, context)") != std::string::npos);
}

TEST_CASE("lua definitions: an exported contract has nothing that the contract compiler refuses") {
  definitions all;
  auto coupon = lua_coupon();
  coupon.declaration["commands"].as_object()["delete"] = boost::json::parse(
      R"({"share": {"1": "number", "min": 0, "optional": true}, "why": {"1": "text", "optional": true}})");
  REQUIRE(all.take(coupon));
  const auto made = export_aggregate(*all.find("coupon"), "cinema");
  REQUIRE(made);
  CHECK(made->contract.find("share @0 :Float64;\n  why @1 :Text $Bv.optional;") != std::string::npos);
  CHECK(made->contract.find("percent @0 :Int64 $Bv.min(1) $Bv.max(90)") != std::string::npos);
  CHECK(made->contract.find("namespace(\"cinema::coupon::wire\")") != std::string::npos);
  CHECK(made->source.find("const delete_& /*cmd*/") != std::string::npos);
  const auto read = read_contract("coupon", made->contract);
  REQUIRE(read);
  CHECK(schema::encoded_meanings({&read->aggregates.at("coupon")}) ==
        schema::encoded_meanings({all.find("coupon")->contract.get()}));
  coupon.name = "giftCard";
  REQUIRE(all.take(coupon));
  CHECK(export_aggregate(*all.find("giftCard"), "cinema").error().code == "not_exportable");
}

}  // namespace repl_defined_tests
