#include "actors/domains.hpp"

#define BV_DOMAIN(name) \
  namespace bv::name {  \
  bv::domain domain();  \
  }
#define BV_SIMULATED_DOMAIN(name)                  \
  namespace bv::name {                             \
  bv::domain domain();                             \
  std::shared_ptr<const sim::playbook> playbook(); \
  }
#include "actors/domain_names.inc"
#undef BV_DOMAIN
#undef BV_SIMULATED_DOMAIN

namespace bv {

domain_list all_domains() {
  std::vector<domain> all;
#define BV_DOMAIN(name) all.push_back(name::domain());
#define BV_SIMULATED_DOMAIN(name) all.push_back(name::domain().simulated(name::playbook()));
#include "actors/domain_names.inc"
#undef BV_DOMAIN
#undef BV_SIMULATED_DOMAIN
  // These sagas move money and stock on behalf of commands that were authorized. No operator may start one directly.
  // The end-of-day job moves nothing and may run at any time, and its schedule starts it from JSON.
  for (auto& built_in : all)
    for (auto& saga : built_in.definitions)
      if (saga.name != "bv-day-end") saga.input_from_json = nullptr;
  return std::make_shared<const std::vector<domain>>(std::move(all));
}

}  // namespace bv
