#include "protocols/edge/rights/withheld.hpp"

#include <algorithm>

#include "base/schema/message.hpp"
#include "base/schema/wire_layout.hpp"

namespace bv::edge {
namespace {

bool withholds(const schema::struct_type& type, capnp::AnyStruct::Reader in, timestamp moment) {
  const auto says_so = [&](const schema::field& one) {
    if (one.of == schema::kind::structure)
      return withholds(*one.structure, pointer_of(in, one).getAs<capnp::AnyStruct>(), moment);
    if (one.withheld.empty()) return false;
    const auto bits = read_bits(in.getDataSection(), one);
    return one.instant ? moment.ns < as_signed(one.of, bits) : bits != 0;
  };
  return type.is_union() ? says_so(member_of(type, in)) : std::ranges::any_of(type.fields(), says_so);
}

bool withholds(const schema::struct_type& type, bytes_view message, timestamp moment) {
  bool found = false;
  const auto read = schema::read_message(message, [&](capnp::MessageReader& reader) {
    found = withholds(type, reader.getRoot<capnp::AnyStruct>(), moment);
  });
  return !read || found;
}

}  // namespace

bool is_state_withheld(const schema::aggregate_contract& of, bytes_view state, timestamp now) {
  return !of.withheld_scopes().empty() && withholds(of.state(), state, now);
}

bool is_event_withheld(const schema::aggregate_contract& of, bytes_view event, timestamp happened_at) {
  return !of.withheld_scopes().empty() && withholds(of.event_root(), event, happened_at);
}

}  // namespace bv::edge
