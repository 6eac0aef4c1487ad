#include "actors/shared/stripe/settings.hpp"

#include <bitvelocity/adapter/crypto.hpp>
#include <bitvelocity/adapter/http_client.hpp>
#include <bitvelocity/toolkit/contract.hpp>

namespace bv::stripe {
namespace {

/// The key travels with every request: in the clear only within this machine.
result<std::string> parse_server(std::string_view text) {
  const auto read = http_client::parse_trusted_url(std::string(text));
  if (!read) return config::refused(read.error().message);
  if (read->target != "/") return config::refused("specify only the server, without a path");
  return std::string(text);
}

result<std::string> parse_return_url(std::string_view text) {
  return parse_server(text.substr(0, text.find_last_not_of('/') + 1));
}

result<std::string> parse_shop(std::string_view text) {
  if (schema::pattern("[a-z0-9-]{1,40}").matches(text)) return std::string(text);
  return config::refused("it must have 1 to 40 lowercase letters, digits and hyphens");
}

config::problems check_secrets_are_named(const settings& chosen) {
  config::problems found;
  if (chosen.enabled && (chosen.key.empty() || chosen.webhook_secret.empty()))
    found.push_back({error_kind::invalid, "config_value",
                     "Stripe needs a key and a webhook_secret: specify their locations", "[stripe] enabled"});
  return found;
}

}  // namespace

config::table table() {
  const auto secret = config::text("file:PATH, env:NAME or vault:MOUNT/PATH#FIELD", access::parse_secret_place);
  return config::table_of<settings>("stripe")
      .key("enabled", config::boolean(), &settings::enabled)
      .key("url", config::text("https://HOST:PORT", parse_server), &settings::url)
      .key("key", secret, &settings::key)
      .key("webhook_secret", secret, &settings::webhook_secret)
      .key("shop", config::text("lowercase letters, digits and hyphens", parse_shop), &settings::shop)
      .key("answer_within_ms", config::span<std::chrono::milliseconds>(100, 60'000), &settings::answer_within)
      .key("requests_per_second", config::integer(1, 100'000), &settings::requests_per_second)
      .key("return_url", config::text("https://HOST, or http://localhost:PORT", parse_return_url),
           &settings::return_url)
      .check(check_secrets_are_named);
}

}  // namespace bv::stripe
