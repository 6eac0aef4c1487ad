#include "base/schema/json/made_ids.hpp"

#include "base/schema/message.hpp"
#include "base/schema/wire_layout.hpp"

namespace bv::schema {

made_ids make_ids(const command_type& command, const std::function<std::string(std::string_view field)>& make) {
  made_ids made;
  for (const auto& field : command.parameters->fields())
    if (field.generated) made.emplace_back(field.name, make(field.name));
  return made;
}

void fill_in(message_draft& draft, const made_ids& made) {
  for (const auto& [name, text] : made) draft.set_generated(name, text);
}

result<std::string> take_own_id(made_ids& made, const aggregate_contract& of, const command_type& command,
                                bytes_view message) {
  std::string own;
  if (made.empty()) return own;
  BV_TRY(read_message(message, [&](capnp::MessageReader& reader) {
    const auto root = reader.getRoot<capnp::AnyStruct>();
    for (auto& [name, text] : made) {
      const auto said = read_member_text(root, of.command_root(), command.ordinal, *command.parameters->find(name));
      if (said == text) continue;
      text = said;
      if (own.empty()) own = text;
    }
  }));
  return own;
}

}  // namespace bv::schema
