#include "tools/server/lua/interpreter/actor_value.hpp"

#include <new>

#include "tools/server/lua/interpreter/sandbox/lua_api.hpp"

namespace bv::repl {

const char* const actor_metatable = "actor";

entity_key actor_value::key() const {
  const auto text = key_text();
  const auto tenant_end = text.find('/'), type_end = text.find('/', tenant_end + 1);
  return entity_key::trusted(text.substr(0, tenant_end), text.substr(tenant_end + 1, type_end - tenant_end - 1),
                             text.substr(type_end + 1));
}

void push_actor(lua_State* in, const schema::aggregate_contract& of, const entity_key& key) {
  const std::string_view text = key.text();
  void* block = lua_newuserdatauv(in, sizeof(actor_value) + text.size(), 0);
  auto* made = new (block) actor_value{&of, static_cast<std::uint16_t>(text.size())};
  text.copy(reinterpret_cast<char*>(made + 1), text.size());
  luaL_setmetatable(in, actor_metatable);
}

const actor_value* actor_at(lua_State* in, int index) {
  return static_cast<const actor_value*>(luaL_testudata(in, index, actor_metatable));
}

}  // namespace bv::repl
