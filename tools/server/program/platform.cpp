#include "tools/server/program/platform.hpp"

#include "protocols/protocols.hpp"
#include "tools/server/lua/defined/lua_source.hpp"
#include "tools/server/remote/source.hpp"

namespace bv::tools {

program platform_with(domain_list domains) {
  // Lua is loaded last: its read models and sagas may use remote aggregates.
  return {
      .domains = std::move(domains), .protocols = all_protocols(), .sources = {remote::source(), repl::lua_source()}};
}

}  // namespace bv::tools
