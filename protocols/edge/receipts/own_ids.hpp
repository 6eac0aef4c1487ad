#pragma once

#include <string_view>

#include "base/entity_key.hpp"
#include "base/schema/types.hpp"
#include "protocols/edge/contract_book.hpp"

/// Ids that a client brings for what his command makes.
namespace bv::edge {

inline result<void> check_placement_key(std::string_view id, placement_keys keys) {
  if (keys != placement_keys::rejected || placement_key_of(id).empty()) return {};
  return failure(error_kind::invalid, "bad_id",
                 "this node does not accept an id with a placement key, because it has [storage] format = 1");
}

/// A client may call what he makes as any entity. `~` is the platform's, for what belongs to something: a
/// payment's refund, a settlement's fee.
inline result<void> check_own_id(const schema::field& of, std::string_view id, placement_keys keys) {
  if (id.empty()) return {};  // whether it may be, the contract says
  if (id.find('~') == id.npos && entity_key::is_id(id)) return check_placement_key(id, keys);
  return failure(error_kind::invalid, "bad_id",
                 "an id must be 1 to 128 letters, digits and . _ : - @ + | ' & = #, or two such texts as NAME!at=KEY",
                 of.name);
}

/// Under an own id the runtime remembers the command that has made something.
template <class T>
result<T> as_told(result<T> told, bool own_id) {
  if (told || !own_id || told.error().code != "command_id_reused") return told;
  return failure(error_kind::conflict, "id_taken", "this id is already in use; choose another, or omit it");
}

}  // namespace bv::edge
