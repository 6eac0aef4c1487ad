// Opens no port. It provides the config table `[outbound]` and downloads the pictures of imported products.
#include "protocols/edge/protocol.hpp"

#include "base/schema/validation.hpp"
#include "protocols/http_client/authorities.hpp"
#include "protocols/http_client/downloads.hpp"
#include "protocols/http_client/guard.hpp"

namespace bv::http_client {
namespace {

result<std::vector<edge::network>> parse_networks(const std::vector<std::string>& texts) {
  std::vector<edge::network> all;
  for (const auto& one : texts) {
    const auto read = edge::network::parse(one);
    if (!read) return config::refused(config::quoted(one) + " is not a network such as \"10.0.0.0/8\"");
    all.push_back(*read);
  }
  return all;
}

/// The error does not repeat the text, which may contain a password.
result<address> parse_proxy(std::string_view text) {
  const auto parsed = parse_foreign_url(text);
  if (parsed && !parsed->server.tls && parsed->target == "/") return parsed->server;
  return config::refused("it must be http://HOST:PORT, without a user name, a password or a path");
}

result<std::vector<std::string>> parse_direct_hosts(const std::vector<std::string>& hosts) {
  const schema::pattern valid(R"(\.?[a-z0-9_-]+(\.[a-z0-9_-]+)*|[0-9a-f]*:[0-9a-f]*:[0-9a-f:.]*)");
  for (const auto& host : hosts)
    if (!valid.matches(host))
      return config::refused(config::quoted(host) +
                             " is not a lowercase host or domain such as \"erp.internal\" or \".internal\"");
  return hosts;
}

config::problems unreadable(const outbound_settings& chosen) {
  if (chosen.authority.empty()) return {};
  const auto tried = authorities(chosen.authority).session_with("example.com");
  if (tried) return {};
  return {{error_kind::invalid, "config_value", tried.error().message, "authority"}};
}

}  // namespace

edge::protocol protocol() {
  return {.name = "outbound",
          .settings = config::table_of<outbound_settings>("outbound")
                          .key("allowed_networks", config::list("networks, such as \"10.0.0.0/8\"", parse_networks),
                               &outbound_settings::allowed_networks)
                          .key("authority", config::file(), &outbound_settings::authority)
                          .key(
                              "proxy", config::text("http://HOST:PORT", parse_proxy),
                              [](auto& chosen) -> auto& { return chosen.proxy.server; })
                          .key(
                              "no_proxy", config::list("hosts, or domains such as \".internal\"", parse_direct_hosts),
                              [](auto& chosen) -> auto& { return chosen.proxy.direct_hosts; })
                          .files(unreadable),
          .make = make_picture_downloads};
}

}  // namespace bv::http_client
