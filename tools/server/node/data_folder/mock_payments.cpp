#include "tools/server/node/data_folder/mock_payments.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>

#include "actors/shared/soap/settings.hpp"
#include "actors/shared/stripe/settings.hpp"
#include "protocols/access/config/settings.hpp"
#include "tools/server/node/config/payment_settings.hpp"

namespace bv::tools {
namespace {

std::filesystem::path payments_marker(const node_config& config) {
  return std::filesystem::path(config.node.data_dir) / "payments-guarded";
}

bool is_public_host(const std::string& host) {
  const bool is_loopback_address =
      host == "::1" || (host.starts_with("127.") && host.find_first_not_of("0123456789.") == std::string::npos);
  return !host.empty() && !is_loopback_address && host != "localhost" && !host.ends_with(".localhost");
}

}  // namespace

bool simulates_payments(const node_config& config) {
  const auto& gateway = config.of<soap::settings>();
  return gateway.enabled ? soap::is_simulated_gateway(gateway.url) : !config.of<stripe::settings>().enabled;
}

bool uses_mock_with_logins(const node_config& config, const program& hosted) {
  return !config.auth.believes() && simulates_payments(config) && app_choice_of(*hosted.domains).takes_payments;
}

bool is_new_data_dir(const node_config& config) {
  std::error_code ignored;
  return !std::filesystem::exists(std::filesystem::path(config.node.data_dir) / "log", ignored);
}

result<void> check_mock_payments(const node_config& config, const program& hosted) {
  const auto& logins = config.of<access::settings>();
  if (!uses_mock_with_logins(config, hosted) || config.of<payment_settings>().allow_mock ||
      !is_public_host(logins.host()))
    return {};
  std::error_code ignored;
  if (!is_new_data_dir(config) && !std::filesystem::exists(payments_marker(config), ignored)) return {};
  return failure(error_kind::invalid, "mock_payments",
                 "[access] url is public (" + logins.url +
                     "), but the payment provider is a mock that approves orders and wallet top-ups without "
                     "collecting money. Configure [stripe] or [soap], or set [payments] allow_mock = true",
                 config.file.empty() ? "embedded default" : config.file);
}

void note_mock_payments(const node_config& config, const program& hosted, bool was_new, logger& log) {
  if (was_new) {
    const std::ofstream marker(payments_marker(config), std::ios::app);
  }
  if (uses_mock_with_logins(config, hosted))
    log.write(log_level::warning, "node",
              "the payment provider is a mock: orders and wallet top-ups are approved without collecting money",
              {{"code", std::string(mock_payments_code)}});
}

}  // namespace bv::tools
