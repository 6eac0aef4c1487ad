#include "protocols/schema/personal.hpp"

#include <algorithm>

#include "protocols/schema/message.hpp"
#include "protocols/schema/wire_layout.hpp"

namespace bv::schema {
namespace {

void change_texts(const struct_type& type, capnp::AnyStruct::Builder in, const text_change& change);

void change_field(const field& of, capnp::AnyPointer::Builder at, const text_change& change) {
  if (of.personal && !(of.optional && at.isNull())) {
    const auto said = at.asReader().getAs<capnp::Text>();
    const auto changed = change(of, {said.begin(), said.size()});
    if (!changed) throw contract_breach{changed.error()};
    if (!at.isNull()) at.setAs<capnp::Text>(capnp::Text::Reader(changed->c_str(), changed->size()));
  } else if (at.isNull() || !of.structure) {
    return;
  } else if (of.of == kind::structure) {
    change_texts(*of.structure, at.getAs<capnp::AnyStruct>(), change);
  } else {
    for (auto element : at.getAs<capnp::AnyList>().as<capnp::List<capnp::AnyStruct>>())
      change_texts(*of.structure, element, change);
  }
}

void change_texts(const struct_type& type, capnp::AnyStruct::Builder in, const text_change& change) {
  auto pointers = in.getPointerSection();
  const auto member = read_discriminant(in.getDataSection(), type);
  for (const auto& one : type.fields())
    if (!is_inline(one.of) && one.slot < pointers.size() && (!type.is_union() || one.ordinal == member))
      change_field(one, pointers[one.slot], change);
}

}  // namespace

bool has_personal(const struct_type& type) {
  return std::ranges::any_of(
      type.fields(), [](const field& one) { return one.personal || (one.structure && has_personal(*one.structure)); });
}

result<bytes> change_personal(const struct_type& type, bytes_view message, const text_change& change) {
  bytes changed;
  BV_TRY(read_message(message, [&](capnp::MessageReader& reader) {
    capnp::MallocMessageBuilder draft, packed;
    draft.setRoot(reader.getRoot<capnp::AnyPointer>());
    change_texts(type, draft.getRoot<capnp::AnyStruct>(), change);
    packed.setRoot(draft.getRoot<capnp::AnyPointer>().asReader());  // without the gaps that the old texts have left
    changed = to_bytes(packed);
  }));
  return changed;
}

result<void> check_text(const field& of, std::string_view text) {
  if (!is_utf8(text)) return not_utf8(of.name);
  const auto& [min, max, shortest, longest, matches] = of.bounds;
  const auto length = characters(text);
  if (shortest && length < *shortest) return too_short(of.name, *shortest, length, "characters");
  if (longest && length > *longest) return too_long(of.name, *longest, length, "characters");
  return matches ? matches->check(of.name, text) : result<void>();
}

}  // namespace bv::schema
