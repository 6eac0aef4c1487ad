#include "tools/program/platform.hpp"

#include "protocols/protocols.hpp"
#include "protocols/web/protocol.hpp"
#include "tools/remote/source.hpp"
#include "tools/repl/embedded/lua_source.hpp"

namespace bv::tools {

program platform_with(domain_list domains) {
  auto spoken = std::make_shared<std::vector<edge::protocol>>(*all_protocols());
  spoken->push_back(web::protocol(web::built_in_files()));
  return {.domains = domains, .protocols = std::move(spoken), .sources = {repl::lua_source(domains), remote::source()}};
}

}  // namespace bv::tools
