#include "tools/bench/loads/checked_shop.hpp"

#include <fmt/format.h>

#include "protocols/access/config/settings.hpp"
#include "protocols/access/crypto/jwt.hpp"
#include "protocols/http/settings.hpp"
#include "protocols/http_client/connection.hpp"
#include "tools/cli/admin/admin_client.hpp"

namespace bv::bench {

tools::node_config config_with_mode(const std::string& folder, const std::string& mode) {
  constexpr std::uint32_t never_reached = 1'000'000'000;
  auto config = quiet_config(folder);
  config.of<http::settings>().enabled = true;
  config.of<http::settings>().listen.port = 0;
  config.auth.mode = mode;
  if (mode == "jwt") config.of<access::settings>() = {.url = "http://localhost", .key_file = folder + ".keys"};
  config.of<edge::rate_limits>() = {never_reached, never_reached, never_reached, never_reached, never_reached, {}};
  return config;
}

result<std::string> form_of_new_client(const std::string& folder, const std::string& name) {
  const boost::json::object wish{{"id", name},
                                 {"roles", boost::json::array{"customer"}},
                                 {"scopes", boost::json::array{"cart:manage", "order:write", "order:read"}}};
  BV_ASSIGN(const auto made, tools::ask_node(
                                 folder, "access-client", wish, [](const auto&) {}, std::chrono::seconds{30}));
  return "grant_type=client_credentials&client_id=" + name + "&client_secret=" + access::text_in(made, "client_secret");
}

result<std::vector<std::string>> log_shoppers_in(const std::string& folder, std::uint16_t port, std::uint32_t count) {
  std::vector<std::string> lines;
  http_client::connection provider({"127.0.0.1", std::to_string(port)});
  for (std::uint32_t i = 0; i < count; ++i) {
    BV_ASSIGN(const auto form, form_of_new_client(folder, "shopper-" + std::to_string(i)));
    BV_ASSIGN(const auto answer, provider.ask({"POST", "/oauth/token", {}, form, std::string(form_type)}));
    lines.push_back("Authorization: Bearer " +
                    access::text_in(access::parse_object(answer.body).value_or(boost::json::object()), "access_token"));
  }
  return lines;
}

std::string request_with(std::string_view headers, std::string_view line, std::string_view body) {
  return fmt::format(
      "{} HTTP/1.1\r\nHost: 127.0.0.1\r\n{}\r\nContent-Type: application/json\r\nContent-Length: {}\r\n\r\n{}", line,
      headers, body.size(), body);
}

}  // namespace bv::bench
