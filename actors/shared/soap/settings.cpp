#include "actors/shared/soap/settings.hpp"

#include <bitvelocity/adapter/crypto.hpp>
#include <bitvelocity/adapter/http.hpp>
#include <bitvelocity/adapter/http_client.hpp>
#include <bitvelocity/toolkit/contract.hpp>
#include <limits>
#include <set>
#include <utility>

namespace bv::soap {
namespace {

/// Even a password digest must not travel unencrypted: it does not protect the message.
result<std::string> parse_gateway_url(std::string_view text) {
  const auto url = http_client::parse_trusted_url(std::string(text));
  if (url) return std::string(text);
  return config::refused(url.error().code == "insecure_address"
                             ? url.error().message
                             : "it must be a URL such as \"https://gateway.example.com/payments\"");
}

result<std::string> parse_token_username(std::string_view text) {
  if (is_xml_text(text)) return std::string(text);
  return config::refused("it must be UTF-8 text without control characters");
}

result<std::string> parse_shop_name(std::string_view text) {
  if (schema::pattern("[a-z0-9-]{1,40}").matches(text)) return std::string(text);
  return config::refused("it must have 1 to 40 lowercase letters, digits and hyphens");
}

result<std::vector<std::string>> parse_fault_codes(const std::vector<std::string>& codes) {
  for (const auto& code : codes)
    if (!is_fault_code(code))
      return config::refused(config::quoted(code).append(
          " must have 1 to 80 letters, digits, '_' and '-'; for soap:Client.Declined, write \"Declined\""));
  return codes;
}

config::form<std::string> password_location() {
  return config::text("file:PATH, env:NAME or vault:MOUNT/PATH#FIELD", access::parse_secret_place);
}

void require_setting(config::problems& problems, bool holds, const char* key, std::string message) {
  if (!holds) problems.push_back({error_kind::invalid, "config_value", std::move(message), key});
}

config::problems check_credentials(const credentials& configured, const config::values& all) {
  config::problems problems;
  require_setting(problems, !configured.username.empty() && !configured.password.empty(), "enabled",
                  "it needs a username and a password");
  require_setting(problems, !configured.password.starts_with("vault:") || !all.of<access::vault_settings>().url.empty(),
                  "password", "the config has no [vault]");
  return problems;
}

config::problems check_provider(const config::values& all) {
  const auto& provider = all.of<settings>();
  if (!provider.enabled) return {};
  auto problems = check_credentials({provider.username, provider.password}, all);
  require_setting(problems, !provider.url.empty(), "enabled", "it needs the gateway's url");
  require_setting(problems, provider.certificate.empty() || !provider.key.empty(), "certificate", "it needs a key");
  require_setting(problems, provider.key.empty() || !provider.certificate.empty(), "key", "it needs a certificate");
  require_setting(problems, provider.certificate.empty() || provider.url.starts_with("https://"), "certificate",
                  "it needs a url with https");
  std::set<std::string> listed;
  for (const auto* const codes : {&provider.decline_faults, &provider.retry_faults, &provider.credential_faults})
    for (const auto& code : *codes)
      require_setting(problems, listed.insert(code).second, "",
                      code + " is listed twice in decline_faults, retry_faults and credential_faults");
  return problems;
}

config::problems check_simulated_gateway(const config::values& all) {
  const auto& simulated = all.of<gateway_settings>();
  if (!simulated.enabled) return {};
  auto problems = check_credentials({simulated.username, simulated.password}, all);
  require_setting(problems, all.of<http::settings>().enabled, "enabled", "it needs [http], which is disabled");
  return problems;
}

config::problems check_gateway_tls_files(const settings& provider) {
  if (!provider.enabled || (provider.authority.empty() && provider.certificate.empty())) return {};
  const auto session =
      http_client::authorities(provider.authority, provider.certificate, provider.key).session_with("example.com");
  if (session) return {};
  const auto& file = session.error().context;
  const char* const key = file.empty() ? "authority" : file == provider.certificate ? "certificate" : "key";
  return {{error_kind::invalid, "config_value", session.error().message, key}};
}

}  // namespace

config::table table() {
  const auto fault_codes = config::list("a list of fault codes", parse_fault_codes);
  config::table made =
      config::table_of<settings>("soap")
          .key("enabled", config::boolean(), &settings::enabled)
          .key("url", config::text("https://HOST[:PORT][/PATH]", parse_gateway_url), &settings::url)
          .key("authority", config::file(), &settings::authority)
          .key("certificate", config::file(), &settings::certificate)
          .key("key", config::file(), &settings::key)
          .key("version",
               config::choice<version>(R"("1.1" or "1.2")", {{"1.1", version::soap_1_1}, {"1.2", version::soap_1_2}}),
               &settings::soap)
          .key("username", config::text("a user name", parse_token_username), &settings::username)
          .key("password", password_location(), &settings::password)
          .key("password_type",
               config::choice<password_type>(R"("digest" or "text")",
                                             {{"digest", password_type::digest}, {"text", password_type::text}}),
               &settings::password_sent_as)
          .key("addressing", config::boolean(), &settings::sends_addressing)
          .key("timestamp", config::boolean(), &settings::sends_timestamp)
          .key("shop", config::text("lowercase letters, digits and hyphens", parse_shop_name), &settings::shop)
          .key("timeout_ms", config::span<std::chrono::milliseconds>(100, 60'000), &settings::timeout)
          .key("max_concurrency", config::integer(1, 256), &settings::max_concurrency)
          .key("decline_faults", fault_codes, &settings::decline_faults)
          .key("retry_faults", fault_codes, &settings::retry_faults)
          .key("credential_faults", fault_codes, &settings::credential_faults)
          .files(check_gateway_tls_files);
  made.check = check_provider;
  return made;
}

config::table gateway_table() {
  const auto percent = config::integer(0, 100);
  const auto delay = config::span<std::chrono::milliseconds>(0, 120'000);
  config::table made =
      config::table_of<gateway_settings>("soap.gateway")
          .key("enabled", config::boolean(), &gateway_settings::enabled)
          .key("username", config::text("a user name", parse_token_username), &gateway_settings::username)
          .key("password", password_location(), &gateway_settings::password)
          .key("seed", config::integer(0, std::numeric_limits<std::int64_t>::max(), "0 or more"),
               &gateway_settings::seed)
          .key("approve_percent", percent, &gateway_settings::approve_percent)
          .key("fail_percent", percent, &gateway_settings::fail_percent)
          .live()
          .key("lose_percent", percent, &gateway_settings::lose_percent)
          .live()
          .key("latency_ms", delay, &gateway_settings::latency)
          .live()
          .key("lost_response_wait_ms", delay, &gateway_settings::lost_response_wait)
          .live();
  made.check = check_simulated_gateway;
  return made;
}

}  // namespace bv::soap
