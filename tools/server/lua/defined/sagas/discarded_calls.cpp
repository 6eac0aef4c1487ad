#include "tools/server/lua/defined/sagas/discarded_calls.hpp"

#include <re2/re2.h>

#include <algorithm>

#include "tools/server/lua/interpreter/sandbox/lua_api.hpp"
#include "tools/server/lua/interpreter/sandbox/machine.hpp"
#include "tools/server/lua/interpreter/sandbox/sandbox.hpp"

namespace bv::repl {

// Lua's parser decides: a call is a statement if an empty block may precede it. An occurrence in a comment or a string
// passes that test too, but a stray '@' does no harm there.
discarded_calls find_discarded_calls(const std::string& rules) {
  constexpr std::size_t compiled_bytes_max = std::size_t{8} << 20;
  static const re2::RE2 builder(R"([^\s(,={]\s+(to|http|query|state_of|to_saga|signal_saga|cancel_saga)\s*\()");
  discarded_calls found;
  static_cast<void>(machine({}, false).run([&](lua_State* in) {
    std::size_t compiled_bytes = 0;
    const auto compiles_with = [&](std::size_t offset, const char* insertion) {
      compiled_bytes += rules.size();
      const bool compiles = load_text(in, std::string(rules).insert(offset, insertion), "=rules") == LUA_OK;
      lua_pop(in, 1);
      return compiles;
    };
    re2::StringPiece rest(rules), name;
    while (compiled_bytes < compiled_bytes_max && re2::RE2::FindAndConsume(&rest, builder, &name)) {
      const auto offset = name.data() - rules.data();
      const auto position = static_cast<std::size_t>(offset);
      if (compiles_with(position, "do end ") && !compiles_with(position, "@"))
        found.emplace(1 + static_cast<int>(std::count(rules.begin(), rules.begin() + offset, '\n')),
                      std::string(name.data(), name.size()));
    }
  }));
  return found;
}

}  // namespace bv::repl
