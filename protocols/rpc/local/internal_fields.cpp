#include "protocols/rpc/local/internal_fields.hpp"

#include <algorithm>

#include "base/schema/wire_layout.hpp"

namespace bv::rpc {
namespace {

bool has_internal_fields(const schema::struct_type& type) {
  return std::ranges::any_of(type.fields(), [](const schema::field& member) {
    return member.internal || (member.structure && has_internal_fields(*member.structure));
  });
}

void clear_internal_fields(const schema::struct_type& type, capnp::AnyStruct::Builder in) {
  auto data = in.getDataSection();
  auto pointers = in.getPointerSection();
  for (const auto& member : type.fields()) {
    if (type.is_union() && member.ordinal != schema::read_discriminant(data, type)) continue;
    if (schema::is_inline(member.of)) {
      // A field that an older message lacks reads as its default, and so is not written.
      if (member.internal && schema::read_bits(data, member) != member.default_bits)
        schema::write_bits(data, member, member.default_bits);
      continue;
    }
    if (member.slot >= pointers.size()) continue;
    auto value = pointers[member.slot];
    if (member.internal) value.clear();
    if (value.isNull() || !member.structure) continue;
    if (member.of == schema::kind::structure)
      clear_internal_fields(*member.structure, value.getAs<capnp::AnyStruct>());
    else
      for (auto element : value.getAs<capnp::AnyList>().as<capnp::List<capnp::AnyStruct>>())
        clear_internal_fields(*member.structure, element);
  }
}

}  // namespace

bytes without_internal_fields(const bytes& message, const schema::struct_type& root) {
  bytes shown;
  static_cast<void>(schema::read_message(message, [&](capnp::MessageReader& reader) {
    capnp::MallocMessageBuilder draft, packed;
    draft.setRoot(reader.getRoot<capnp::AnyPointer>());
    clear_internal_fields(root, draft.getRoot<capnp::AnyStruct>());
    packed.setRoot(draft.getRoot<capnp::AnyPointer>().asReader());  // the gaps would reveal the fields' sizes
    shown = schema::to_bytes(packed);
  }));
  return shown;
}

void hide_internal_fields(std::vector<runtime::logged_event>& events, const edge::contract_book& contracts,
                          const edge::caller& who) {
  for (auto& event : events) {
    const auto* const contract = contracts.find(event.entity.type());
    if (!contract || !contract->owned() || who.reach_of(contract->events_scope()) == edge::reach::any) continue;
    const auto* const type = contract->find_event(event.ordinal);
    if (type && !has_internal_fields(*type->payload)) continue;
    event.payload = without_internal_fields(event.payload, contract->event_root());
  }
}

const schema::struct_type* state_with_hidden_fields(std::string_view type, const edge::contract_book& contracts,
                                                    const edge::caller& who) {
  const auto* const contract = contracts.find(type);
  if (!contract || !contract->owned() || who.reach_of(contract->state_scope()) == edge::reach::any) return nullptr;
  return has_internal_fields(contract->state()) ? &contract->state() : nullptr;
}

}  // namespace bv::rpc
