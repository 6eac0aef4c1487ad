#include "actors/domains.hpp"

#include <algorithm>

#include "actors/app_catalog.hpp"
#include "actors/shared/payment_protocols.hpp"
#include "actors/shared/processor/sim/simulated_service.hpp"
#include "protocols/protocols.hpp"

#define BV_APP(name, included) \
  namespace bv::apps {         \
  app name();                  \
  }
#include "actors/app_names.inc"
#undef BV_APP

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

app_catalog built_in_catalog() {
  app_catalog catalog{.domains = compiled_domains(),
                      .protocols = *all_protocols(),
                      .primary_service_protocols = payment_protocols(),
                      .primary_service_double = &processor::simulated_service()};
  app_map compiled;
  app_names offered;
#define BV_APP(name, included)           \
  compiled.emplace(#name, apps::name()); \
  if (included) offered.emplace_back(#name);
#include "actors/app_names.inc"
#undef BV_APP
  const auto added = catalog.add(compiled, offered);
  BV_ASSERT(added.has_value(), "the included applications list only what is built");
  return catalog;
}

domain_list all_domains() { return std::make_shared<const std::vector<domain>>(built_in_catalog().domains_for({})); }

}  // namespace bv
