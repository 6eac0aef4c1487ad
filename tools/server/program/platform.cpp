#include "tools/server/program/platform.hpp"

#include "protocols/protocols.hpp"
#include "tools/server/lua/defined/lua_source.hpp"
#include "tools/server/remote/source.hpp"

namespace bv::tools {

program platform_with(domain_list domains) {
  return {.domains = domains, .protocols = all_protocols(), .sources = {repl::lua_source(domains), remote::source()}};
}

}  // namespace bv::tools
