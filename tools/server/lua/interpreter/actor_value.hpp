#pragma once

#include <cstdint>
#include <string_view>

#include "base/entity_key.hpp"
#include "base/schema/contract.hpp"

struct lua_State;

namespace bv::repl {

/// An actor as a value of Lua: `cart("alice")`. Its key lies
/// behind it in the same block, so that nothing must be destroyed.
struct actor_value {
  const schema::aggregate_contract* of = nullptr;
  std::uint16_t key_size = 0;

  [[nodiscard]] std::string_view key_text() const { return {reinterpret_cast<const char*>(this + 1), key_size}; }
  [[nodiscard]] entity_key key() const;
};

extern const char* const actor_metatable;

void push_actor(lua_State* in, const schema::aggregate_contract& of, const entity_key& key);
/// Null if the value is none.
const actor_value* actor_at(lua_State* in, int index);

}  // namespace bv::repl
