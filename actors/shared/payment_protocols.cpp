#include "actors/shared/payment_protocols.hpp"

#include "actors/shared/card_provider/payments_protocol.hpp"
#include "actors/shared/soap/provider.hpp"
#include "actors/shared/soap/settings.hpp"
#include "actors/shared/stripe/provider.hpp"
#include "actors/shared/stripe/settings.hpp"

namespace bv::stripe {
edge::protocol protocol();
}
namespace bv::soap {
edge::protocol protocol();
}

namespace bv {
namespace {

config::problems check_one_provider(const config::values& config) {
  if (!config.of<soap::settings>().enabled || !config.of<stripe::settings>().enabled) return {};
  return {{error_kind::invalid, "config_value", "a node has one payment provider: disable [soap] or [stripe]",
           "[soap] enabled"}};
}

bool provider_collects_money(const config::values& config) {
  const auto& gateway = config.of<soap::settings>();
  return gateway.enabled ? !soap::is_simulated_gateway(gateway.url) : config.of<stripe::settings>().enabled;
}

card_provider::key_status::listener key_problems_to(edge::outbound_log log, const char* component) {
  return [log = std::move(log), component](const error& problem, bool resolved) {
    const auto* message = resolved ? "a key works again" : "a key is missing or was rejected";
    if (problem.code == "provider_failing")
      message = resolved ? "the payment provider responds again" : "requests to the payment provider are failing";
    log(resolved ? runtime::note_level::info : runtime::note_level::error, component, message,
        {{"code", problem.code}, {"reason", problem.message}});
  };
}

std::unique_ptr<card_provider::adapter> make_card_provider(const config::values& config, const runtime::clock& time,
                                                           sagas::timer& later, const edge::outbound_log& log) {
  if (auto gateway = soap::make_provider(config, time, later, key_problems_to(log, "soap"))) return gateway;
  return stripe::make_provider(config, time, later, key_problems_to(log, "stripe"));
}

}  // namespace

std::vector<edge::protocol> payment_protocols() {
  return {stripe::protocol(), soap::protocol(),
          card_provider::payments_protocol(
              {.check = check_one_provider, .collects_money = provider_collects_money, .make = make_card_provider})};
}

}  // namespace bv
