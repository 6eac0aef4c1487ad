#include "actors/domains.hpp"

#include <algorithm>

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
namespace {

/// The order of domains affects generated names and simulation results. Domains that are not listed come last.
constexpr std::string_view released_order[] = {
    "commerce",           "payments",   "identity",       "bv_storefront", "post",         "webhooks",
    "bv_connectors",      "catalogue",  "providers",      "bv_risk",       "bv_telemetry", "bv_mqtt",
    "bv_models",          "bv_devices", "bv_experiments", "bv_analytics",  "bv_closing",   "bv_fraud",
    "bv_recommendations", "bv_chat",    "bv_feed",        "bv_support"};

}  // namespace

std::vector<domain> compiled_domains() {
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
  std::ranges::stable_sort(all, {},
                           [](const domain& listed) { return std::ranges::find(released_order, listed.name); });
  return all;
}

}  // namespace bv
