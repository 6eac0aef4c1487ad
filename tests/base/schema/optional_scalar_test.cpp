// covers: base/schema/generator/flat_nodes.hpp
#include <doctest/doctest.h>
#include <rapidcheck.h>

#include "base/schema/json/json.hpp"
#include "base/schema/json/reflected.hpp"
#include "tests/base/schema/fixtures/optionals.hpp"
#include "tests/base/schema/property.hpp"

namespace {

namespace optionals = bv::fixtures::optionals;

const bv::schema::struct_type& dish_type() { return bv::schema::type_of<optionals::dish>(); }

template <class Value>
std::optional<Value> present_or_not(Value value) {
  return *rc::gen::arbitrary<bool>() ? std::optional(value) : std::nullopt;
}

}  // namespace

TEST_CASE("optional scalars: generated code and JSON agree on every combination of absent and present values") {
  bv::testing::property([] {
    const optionals::dish dish{
        .price = present_or_not(*rc::gen::inRange<std::int64_t>(1, 1000)),
        .vegan = present_or_not(*rc::gen::arbitrary<bool>()),
        .size = present_or_not(*rc::gen::element(optionals::size::small, optionals::size::large)),
        .rating = present_or_not(*rc::gen::element(0.0, 4.5)),
        .since = present_or_not(bv::timestamp{*rc::gen::inRange<std::int64_t>(0, 2)}),
        .portions = *rc::gen::arbitrary<std::uint8_t>()};
    const auto encoded = encode(dish);
    optionals::dish decoded{.price = 7};
    RC_ASSERT(decode(encoded, decoded).has_value());
    RC_ASSERT((decoded == dish));
    RC_ASSERT(bv::schema::to_message(dish_type(), bv::schema::to_json(dish_type(), encoded).value()).value() ==
              encoded);
  });
}

TEST_CASE("optional scalars: JSON shows a present zero and omits an absent value") {
  const auto json = bv::schema::to_json(dish_type(), encode(optionals::dish{.vegan = false, .rating = 0.0}));
  CHECK(json.value() == R"({"name":"","vegan":false,"rating":0,"portions":0})");
}

TEST_CASE("optional scalars: they are absent in a message that was written before they existed") {
  optionals::dish decoded;
  REQUIRE(decode(encode(optionals::old_dish{.name = "soup"}), decoded).has_value());
  CHECK((decoded == optionals::dish{.name = "soup"}));
}

TEST_CASE("optional scalars: limits apply only to a present value") {
  CHECK(validate(optionals::dish{}).has_value());
  CHECK(validate(optionals::dish{.price = 0}).error().code == "below_min");
  CHECK(bv::schema::to_message(dish_type(), R"({"price":null})").has_value());
  CHECK(bv::schema::to_message(dish_type(), R"({"price":0})").error().code == "below_min");
}
