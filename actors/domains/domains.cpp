#include "actors/domains/domains.hpp"

#define BV_DOMAIN(name) \
  namespace bv::name {  \
  bv::domain domain();  \
  }
#include "actors/domains/domain_names.inc"
#undef BV_DOMAIN

namespace bv {

domain_list all_domains() {
  std::vector<domain> all;
#define BV_DOMAIN(name) all.push_back(name::domain());
#include "actors/domains/domain_names.inc"
#undef BV_DOMAIN
  return std::make_shared<const std::vector<domain>>(std::move(all));
}

}  // namespace bv
