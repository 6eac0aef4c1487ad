#include "base/schema/tombstone.hpp"

#include <capnp/any.h>

#include "base/schema/message.hpp"
#include "base/schema/wire_layout.hpp"

namespace bv::schema {

bool is_gone(const aggregate_contract& contract, bytes_view state) {
  const field* mark = nullptr;
  for (const auto& one : contract.state().fields())
    if (one.tombstone) mark = &one;
  if (!mark) return false;
  bool gone = false;
  const auto read = read_message(state, [&](capnp::MessageReader& message) {
    gone = read_bits(message.getRoot<capnp::AnyStruct>().getDataSection(), *mark) != 0;
  });
  return read && gone;
}

bytes tombstone_of(const aggregate_contract& contract, bytes_view state) {
  const auto& type = contract.state();
  capnp::MallocMessageBuilder tombstone(scratch_words);
  auto root = tombstone.initRoot<capnp::AnyPointer>().initAsAnyStruct(type.wire().data_words, type.wire().pointers);
  for (const auto& one : type.fields())
    if (one.tombstone) write_bits(root.getDataSection(), one, 1);
  // A state that cannot be read leaves an entity without an owner, which grants nothing.
  static_cast<void>(read_message(state, [&](capnp::MessageReader& message) {
    for (const auto* field : contract.owner_fields())
      if (const auto owner = read_text(message.getRoot<capnp::AnyStruct>(), *field); !owner.empty())
        root.getPointerSection()[field->slot].setAs<capnp::Text>(capnp::Text::Reader(owner.data(), owner.size()));
  }));
  return to_bytes(tombstone);
}

}  // namespace bv::schema
