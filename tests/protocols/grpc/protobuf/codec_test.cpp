// covers: protocols/grpc/protobuf/*.cpp
#include "protocols/grpc/protobuf/codec.hpp"

#include <doctest/doctest.h>
#include <rapidcheck.h>

#include "base/schema/json/json.hpp"
#include "tests/base/schema/arbitrary.hpp"
#include "tests/base/schema/property.hpp"

namespace bv::grpc {
namespace {

using namespace std::string_literals;

const schema::struct_type& everything() {
  return *fixtures::sample::contract::reflection().state().find("everything")->structure;
}

result<bytes> message_of(std::string_view protobuf) {
  BV_ASSIGN(auto said, entries::of(protobuf));
  BV_ASSIGN(const auto tape, read_struct(everything(), std::move(said)));
  schema::message_draft draft(everything());
  draft.set_body(tape.root());
  return draft.finish();
}

bytes as_json_says(std::string_view json) { return schema::to_message(everything(), json).value(); }

std::string refusal_of(std::string_view protobuf) {
  const auto got = message_of(protobuf);
  return got ? "" : got.error().code + " " + got.error().context;
}

}  // namespace

TEST_CASE("codec: protobuf of any value gives the very bytes again") {
  bv::testing::property([] {
    const auto encoded = encode(*fixtures::any_everything());
    std::string protobuf;
    RC_ASSERT(put_struct(protobuf, everything(), encoded));
    const auto again = message_of(protobuf);
    if (!again) RC_FAIL(describe(again.error()));
    RC_ASSERT(*again == encoded);
  });
}

TEST_CASE("codec: what other writers may do means the same") {
  CHECK(message_of("").value() == as_json_says("{}"));
  // The last of a scalar counts; zeros that mean nothing are sent; a negative number has five bytes.
  CHECK(message_of("\x10\x01\x10\x02\x70\x00\x20\xff\xff\xff\xff\x0f"s).value() ==
        as_json_says(R"({"tiny":2,"medium":-1})"));
  // A list comes unpacked, packed, and with another field between.
  CHECK(message_of("\xa8\x01\x01\x08\x01\xaa\x01\x02\x02\x03"s).value() ==
        as_json_says(R"({"flag":true,"numbers":[1,2,3]})"));
  // A message comes in two pieces, of which the second has another member of the union.
  CHECK(message_of("\xfa\x01\x02\x0a\x00\xfa\x01\x02\x12\x00"s).value() == as_json_says(R"({"choice":{"right":{}}})"));
  // Fields of a later contract, a group, and one that is internal.
  CHECK(message_of("\xa0\x06\x01\xab\x06\x08\x01\xac\x06\xda\x01\x01s"s).value() == as_json_says("{}"));
}

TEST_CASE("codec: what is wrong is told with its place") {
  CHECK(refusal_of("\x40\x00"s) == "below_min count");
  CHECK(refusal_of("\x30\x80\x02"s) == "number_out_of_range byte");
  CHECK(refusal_of("\x70\x04"s) == "unknown_value colour");
  CHECK(refusal_of("\xba\x01\x02\x01\x00"s) == "unknown_value colours[1]");
  CHECK(refusal_of("\x62\x01\xff"s) == "not_utf8 note");
  CHECK(refusal_of("\x60\x01"s) == "wrong_type note");
  CHECK(refusal_of("\x7a\x06\x08\xff\xff\xff\xff\x7f"s) == "bad_timestamp at");
  for (const auto& cut :
       {"\x08"s, "\x62\x05one"s, "\x00\x00"s, "\x0e"s, "\x0b"s, "\x0c"s, "\x08" + std::string(10, '\x80') + '\x01'})
    CHECK(refusal_of(cut) == "malformed_protobuf ");
  std::string many;
  put_sized(many, 21, std::string(entries::count_max + 1, '\x01'));
  CHECK(message_of(many).error().code == "message_too_large");
}

}  // namespace bv::grpc
