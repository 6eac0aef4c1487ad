#include "protocols/rpc/contract_nodes.hpp"

#include <capnp/message.h>
#include <doctest/doctest.h>

#include "base/schema/json/json.hpp"
#include "base/schema/openapi/openapi.hpp"
#include "tests/protocols/rest/contracts/coupon.hpp"
#include "tests/protocols/rest/contracts/coupon_book.hpp"
#include "tests/protocols/rest/contracts/coupon_search.hpp"

namespace rpc_tests {

using namespace bv;
using rpc::received_contracts;

namespace {

const std::vector<const schema::aggregate_contract*> aggregates{&bv::test::coupon_book::contract::reflection(),
                                                                &bv::test::coupon::contract::reflection()};
const std::vector<const schema::query_contract*> queries{&contract_of(bv::test::coupon_search::find_coupons{})};

}  // namespace

TEST_CASE("contract nodes: what has crossed the wire describes the same API") {
  capnp::MallocMessageBuilder message;
  auto written = message.initRoot<rpc::wire::Contracts>();
  rpc::write(aggregates, queries, written);
  const received_contracts received(written.asReader());
  REQUIRE(received.aggregates().size() == 2);
  CHECK(received.aggregates()[0]->name() == "coupon");
  const std::vector<const schema::aggregate_contract*> ours{aggregates[1], aggregates[0]};
  CHECK(schema::openapi_document(received.aggregates(), received.queries(), {}) ==
        schema::openapi_document(ours, queries, {}));
  const auto command =
      schema::to_message(received.aggregates()[0]->command_root(), R"({"issue":{"percent":7,"text":"hi"}})");
  REQUIRE(command.has_value());
  bv::test::coupon::command read;
  REQUIRE(decode(*command, read).has_value());
  CHECK(std::get<bv::test::coupon::issue>(read).percent == 7);
}

TEST_CASE("contract nodes: a contract with what this version does not know is passed over, the others are there") {
  capnp::MallocMessageBuilder message;
  auto written = message.initRoot<rpc::wire::Contracts>();
  rpc::write(aggregates, queries, written);
  for (auto node : written.getNodes())
    if (std::string_view(node.getDisplayName().cStr()).ends_with("coupon.capnp:Retire")) {
      // A later version's field of a type that contracts don't have today.
      auto field = node.getStruct().initFields(1)[0];
      field.setName("anything");
      field.initSlot().initType().initAnyPointer().initUnconstrained();
      field.getSlot().initDefaultValue().initAnyPointer();
      node.getStruct().setPointerCount(1);
    }
  const received_contracts received(written.asReader());
  REQUIRE(received.aggregates().size() == 1);
  CHECK(received.aggregates()[0]->name() == "coupon_book");
  CHECK(received.queries().size() == 1);
}

}  // namespace rpc_tests
