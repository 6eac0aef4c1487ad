#include "actors/shared/card_provider/payments_protocol.hpp"

#include <bitvelocity/adapter/credentials.hpp>
#include <functional>
#include <utility>

#include "actors/shared/processor/calls.hpp"
#include "actors/shared/processor/mock.hpp"

namespace bv::card_provider {
namespace {

constexpr const char* mock_payments_code = "mock_payments";

/// The keys of `[payments]` that do not belong to the mock.
struct payment_settings {
  bool allow_mock = false;
};

config::table payments_table(const external_providers& providers) {
  auto table = processor::mock_table();
  const config::table own = config::table_of<payment_settings>(table.name)
                                .key("allow_mock", config::boolean(), &payment_settings::allow_mock);
  table.keys.insert(table.keys.begin(), own.keys.begin(), own.keys.end());
  if (providers.check) table.check = providers.check;
  return table;
}

bool is_public_host(const std::string& host) {
  const bool is_loopback_address =
      host == "::1" || (host.starts_with("127.") && host.find_first_not_of("0123456789.") == std::string::npos);
  return !host.empty() && !is_loopback_address && host != "localhost" && !host.ends_with(".localhost");
}

bool simulates_payments(const external_providers& providers, const edge::outbound_host& host) {
  return !providers.collects_money || !providers.collects_money(host.config);
}

bool uses_mock_with_logins(const external_providers& providers, const edge::outbound_host& host) {
  return host.has_logins && host.apps_call_primary_service && simulates_payments(providers, host);
}

result<void> check_mock_payments(const external_providers& providers, const edge::outbound_host& host) {
  const auto& logins = host.config.of<access::settings>();
  if (!uses_mock_with_logins(providers, host) || host.config.of<payment_settings>().allow_mock ||
      !is_public_host(logins.host()))
    return {};
  return failure(error_kind::invalid, "mock_payments",
                 "[access] url is public (" + logins.url +
                     "), but the payment provider is a mock that approves orders and wallet top-ups without "
                     "collecting money. Configure [stripe] or [soap], or set [payments] allow_mock = true");
}

class payments_client final : public edge::outbound_client {
 public:
  payments_client(const external_providers& providers, const edge::outbound_host& host, const runtime::clock& time,
                  sagas::timer& later, edge::outbound_log log)
      : log_(std::move(log)),
        adapter_(providers.make ? providers.make(host.config, time, later, log_) : nullptr),
        mock_(adapter_ ? nullptr : processor::make_mock(host.config.of<processor::mock_options>(), time, later)),
        provider_name_(simulates_payments(providers, host) ? "mock" : adapter_->name()),
        warns_of_mock_(uses_mock_with_logins(providers, host)) {}

  std::shared_ptr<sagas::downstream> downstream() override { return adapter_ ? adapter_->service() : mock_; }

  void start() override {
    if (warns_of_mock_)
      log_(runtime::note_level::warning, "node",
           "the payment provider is a mock: orders and wallet top-ups are approved without collecting money",
           {{"code", mock_payments_code}});
    if (adapter_) adapter_->start_key_checks();
  }

  std::vector<std::string> warnings() const override {
    auto codes = adapter_ ? adapter_->key_problems() : std::vector<std::string>();
    if (warns_of_mock_) codes.emplace_back(mock_payments_code);
    return codes;
  }

  std::map<std::string, std::string> page_values() const override { return {{"paymentProvider", provider_name_}}; }

 private:
  const edge::outbound_log log_;
  const std::unique_ptr<adapter> adapter_;  ///< null: the mock takes the payments
  const std::shared_ptr<sagas::downstream> mock_;
  const std::string provider_name_;
  const bool warns_of_mock_;
};

}  // namespace

edge::protocol payments_protocol(external_providers providers) {
  edge::outbound_service service{.name = std::string(processor::service_name),
                                 .settings = payments_table(providers),
                                 .warning_codes = {mock_payments_code, "provider_failing", "provider_key_refused"},
                                 .marker_file = "payments-guarded",
                                 .check = std::bind_front(check_mock_payments, providers),
                                 .make = [providers](const edge::outbound_host& host, const runtime::clock& time,
                                                     sagas::timer& later, edge::outbound_log log) {
                                   return std::make_unique<payments_client>(providers, host, time, later,
                                                                            std::move(log));
                                 }};
  return {.name = "payments",
          .make = [](const edge::environment&) { return std::unique_ptr<edge::service>(); },
          .outbound = std::make_shared<const edge::outbound_service>(std::move(service))};
}

}  // namespace bv::card_provider
