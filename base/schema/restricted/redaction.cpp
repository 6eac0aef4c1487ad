#include "base/schema/restricted/redaction.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <utility>

#include "base/schema/message.hpp"
#include "base/schema/wire_layout.hpp"

namespace bv::schema {
namespace {

/// On a member of Command, `$internal` restricts who may send it, not who may see it.
bool is_internal_event(const struct_type& root, const field& member, const visible_fields& visible) {
  return member.internal && !visible.internal && root.name() != "Command";
}

bool has_binary_data(const field& member, capnp::AnyPointer::Reader value) {
  const auto is_binary = [](capnp::Data::Reader data) { return !is_plain_text({data.asChars().begin(), data.size()}); };
  if (member.of == kind::data) return is_binary(value.getAs<capnp::Data>());
  bool found = false;
  for (const auto element : value.getAs<capnp::List<capnp::Data>>()) found = found || is_binary(element);
  return found;
}

/// Builds a message from the visible fields of another, so hidden ones are never copied.
class visible_copier {
 public:
  explicit visible_copier(const redaction& rules) : rules_(rules) {}

  void copy_root(const struct_type& type, capnp::AnyStruct::Reader from, capnp::AnyPointer::Builder to) const {
    if (!type.is_union()) return copy_struct(type, from, init_struct(type, to));
    const auto& member = member_of(type, from);
    auto root = init_struct(type, to);
    copy_data(from, root);
    if (is_inline(member.of) || is_internal_event(type, member, rules_.visible)) return;
    if (member.structure) return copy_pointer(member, pointer_of(from, member), root.getPointerSection()[member.slot]);
    copy_struct(type, from, root);
  }

 private:
  static capnp::AnyStruct::Builder init_struct(const struct_type& type, capnp::AnyPointer::Builder at) {
    return at.initAsAnyStruct(type.wire().data_words, type.wire().pointers);
  }

  static void copy_data(capnp::AnyStruct::Reader from, capnp::AnyStruct::Builder to) {
    const auto source = from.getDataSection();
    auto target = to.getDataSection();
    std::copy_n(source.begin(), std::min(source.size(), target.size()), target.begin());
  }

  static std::string_view text_named(const struct_type& type, capnp::AnyStruct::Reader in, const std::string& name) {
    const auto* const text = name.empty() ? nullptr : type.find(name);
    return text ? read_text(in, *text) : std::string_view();
  }

  [[nodiscard]] bool is_retracted(const struct_type& type, capnp::AnyStruct::Reader in, const retraction& rule) const {
    if (!rules_.is_retracted) return true;
    const auto found = rules_.is_retracted(rule, text_named(type, in, rule.key), text_named(type, in, rule.order));
    if (!found) throw contract_breach{found.error()};
    return *found;
  }

  [[nodiscard]] bool is_hidden(const struct_type& type, capnp::AnyStruct::Reader in, const field& member) const {
    const auto& visible = rules_.visible;
    if (member.tombstone) return false;  // readers need it to report that the entity does not exist
    if (member.internal && !visible.internal) return true;
    if (member.internal && member.personal && !visible.secret) return true;
    if (member.secret && !visible.secret &&
        (member.of == kind::text || !rules_.shows_plain_data || has_binary_data(member, pointer_of(in, member))))
      return true;
    if (member.personal && !visible.personal) return true;
    if (const auto source = text_named(type, in, member.derived_from);
        !source.empty() && !(rules_.may_read_source && rules_.may_read_source(source)))
      return true;
    return !visible.retracted &&
           std::ranges::any_of(member.retracted_by, [&](const auto& rule) { return is_retracted(type, in, rule); });
  }

  void copy_struct(const struct_type& type, capnp::AnyStruct::Reader from, capnp::AnyStruct::Builder to) const {
    copy_data(from, to);
    const auto selected = read_discriminant(from.getDataSection(), type);
    for (const auto& member : type.fields()) {
      if (type.is_union() && member.ordinal != selected) continue;
      if (is_inline(member.of)) {
        if (is_hidden(type, from, member)) clear_bits(to.getDataSection(), member);
        continue;
      }
      const auto value = pointer_of(from, member);
      if (value.isNull()) continue;
      auto target = to.getPointerSection()[member.slot];
      if (!is_hidden(type, from, member))
        copy_pointer(member, value, target);
      else if (member.of == kind::text && !member.internal)
        target.setAs<capnp::Text>(rules_.placeholder ? rules_.placeholder(member).c_str()
                                                     : "");  // an optional text stays present
    }
  }

  void copy_pointer(const field& member, capnp::AnyPointer::Reader from, capnp::AnyPointer::Builder to) const {
    if (member.personal && !member.internal && rules_.open) {
      const auto sealed = from.getAs<capnp::Text>();
      const auto plain = rules_.open({sealed.begin(), sealed.size()});
      return to.setAs<capnp::Text>(capnp::Text::Reader(plain.c_str(), plain.size()));
    }
    if (!member.structure || !needs_redaction(*member.structure, rules_.visible, rules_.open != nullptr))
      return to.set(from);
    const auto& type = *member.structure;
    if (member.of == kind::structure) return copy_struct(type, from.getAs<capnp::AnyStruct>(), init_struct(type, to));
    const auto elements = structs_of(from);
    auto copies = to.initAsListOfAnyStruct(type.wire().data_words, type.wire().pointers, elements.size());
    for (unsigned i = 0; i < elements.size(); ++i) copy_struct(type, elements[i], copies[i]);
  }

  const redaction& rules_;
};

}  // namespace

bool is_plain_text(bytes_view data) { return data.find('\0') == bytes_view::npos && is_utf8(data); }

bool needs_redaction(const struct_type& type, const visible_fields& visible, bool is_encrypted) {
  const auto has = [&](std::uint8_t kind) { return (type.restrictions() & kind) != 0; };
  const bool hides_credentials = has(restriction::internal) && has(restriction::personal) && !visible.secret;
  return has(restriction::derived) || hides_credentials || (has(restriction::internal) && !visible.internal) ||
         (has(restriction::secret) && !visible.secret) || (has(restriction::retractable) && !visible.retracted) ||
         (has(restriction::personal) && (is_encrypted || !visible.personal));
}

result<std::optional<bytes>> redacted(const struct_type& root, bytes_view message, const redaction& rules) {
  std::optional<bytes> changed;
  const bool is_encrypted = rules.open != nullptr;
  if (message.empty() || !needs_redaction(root, rules.visible, is_encrypted)) return changed;
  constexpr std::size_t passes = 8;  // a key or a source is read once for each field that depends on it
  const auto copy = [&](capnp::MessageReader& reader) {
    const auto from = reader.getRoot<capnp::AnyStruct>();
    if (const auto* const member = root.is_union() ? &member_of(root, from) : nullptr;
        member && member->structure && !is_internal_event(root, *member, rules.visible) &&
        !needs_redaction(*member->structure, rules.visible, is_encrypted))
      return;
    std::array<capnp::word, scratch_words> scratch{};
    capnp::MallocMessageBuilder builder(kj::arrayPtr(scratch.data(), scratch.size()));
    visible_copier(rules).copy_root(root, from, builder.initRoot<capnp::AnyPointer>());
    changed = to_bytes(builder);
  };
  BV_TRY(read_message(message, copy, passes));
  return changed;
}

result<void> redact(const struct_type& root, bytes& message, const redaction& rules) {
  BV_ASSIGN(auto changed, redacted(root, message, rules));
  if (changed) message = *std::move(changed);
  return {};
}

}  // namespace bv::schema
