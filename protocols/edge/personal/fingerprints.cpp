#include "protocols/edge/personal/fingerprints.hpp"

#include <algorithm>
#include <utility>

#include "base/schema/message.hpp"
#include "base/schema/wire_layout.hpp"
#include "base/sha256.hpp"

namespace bv::edge {
namespace {

result<std::string> fingerprint_of_text(const text_sealer& seal, std::string text) {
  constexpr std::string_view key_owner = "all fingerprints";  // no principal contains a space
  constexpr std::size_t size_bytes = 16;
  for (auto& c : text)
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
  BV_ASSIGN(text, seal(key_owner, text));
  return to_hex(sha256(text).substr(0, size_bytes));
}

}  // namespace

bool has_only_spaces(std::string_view text) {
  for (std::size_t before = 0; before != text.size();) {
    before = text.size();
    for (const std::string_view space : {" ", "\u00a0", "\u3000"})
      if (text.starts_with(space)) text.remove_prefix(space.size());
  }
  return text.empty();
}

result<bytes> with_fingerprints(const schema::struct_type& root, const runtime::command_request& request,
                                const text_sealer& seal) {
  bytes changed;
  BV_TRY(schema::read_message(request.command, [&](capnp::MessageReader& reader) {
    const auto which = schema::read_discriminant(reader.getRoot<capnp::AnyStruct>().getDataSection(), root);
    if (which >= root.fields().size()) return;  // the aggregate rejects it
    const auto& member = root.fields()[which];
    if (!member.structure) return;
    const auto& fields = member.structure->fields();
    const auto sent = schema::pointer_of(reader.getRoot<capnp::AnyStruct>(), member).getAs<capnp::AnyStruct>();
    constexpr std::size_t fingerprint_words = 5;
    const auto words = request.command.size() / sizeof(capnp::word) + fields.size() * fingerprint_words;
    capnp::MallocMessageBuilder draft(
        static_cast<unsigned>(std::min<std::size_t>(words, capnp::SUGGESTED_FIRST_SEGMENT_WORDS)));
    bool copied = false;
    for (const auto& target : fields) {
      if (target.fingerprint_of.empty()) continue;
      const auto source = std::ranges::find(fields, target.fingerprint_of, &schema::field::name);
      // The command of a client with an earlier contract has no room for it.
      if (source == fields.end() || target.of != schema::kind::text || target.slot >= sent.getPointerSection().size())
        continue;
      if (!std::exchange(copied, true)) draft.setRoot(reader.getRoot<capnp::AnyPointer>());
      auto command = draft.getRoot<capnp::AnyStruct>().getPointerSection()[member.slot].getAs<capnp::AnyStruct>();
      auto pointer = command.getPointerSection()[target.slot];
      pointer.clear();
      const auto text = schema::read_text(sent, *source);
      if (text.empty()) continue;
      const auto fingerprint = fingerprint_of_text(seal, std::string(text));
      if (!fingerprint) throw schema::contract_breach{fingerprint.error()};
      pointer.setAs<capnp::Text>(fingerprint->c_str());
    }
    if (copied) changed = schema::to_bytes(draft);
  }));
  if (changed.empty()) return request.command;
  return changed;
}

}  // namespace bv::edge
