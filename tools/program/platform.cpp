#include "tools/program/platform.hpp"

#include "protocols/protocols.hpp"
#include "tools/remote/source.hpp"
#include "tools/repl/embedded/lua_source.hpp"

namespace bv::tools {

program platform_with(domain_list domains) {
  return {.domains = domains, .protocols = all_protocols(), .sources = {repl::lua_source(domains), remote::source()}};
}

}  // namespace bv::tools
