#include "protocols/services/settings.hpp"

#include <algorithm>
#include <utility>

#include "base/schema/validation.hpp"
#include "protocols/access/config/secrets.hpp"
#include "protocols/http/settings.hpp"
#include "protocols/http_client/authorities.hpp"
#include "protocols/http_client/guard.hpp"
#include "protocols/tls/settings.hpp"
#include "sagas/engine/http/http_call.hpp"

namespace bv::services {
namespace {

result<std::string> parse_url_setting(std::string_view text) {
  BV_TRY(parse_base_url(text));
  return std::string(text.substr(0, text.find_last_not_of('/') + 1));
}

result<std::string> parse_header_name(std::string_view name) {
  if (const auto valid = sagas::check_header(name, {}); !valid && !name.empty())
    return config::refused(valid.error().message);
  return std::string(name);
}

result<std::string> parse_username(std::string_view name) {
  if (name.find(':') != std::string_view::npos) return config::refused("a user name cannot contain ':'");
  return std::string(name);
}

result<std::vector<sagas::http_header>> parse_headers(const std::vector<std::string>& lines) {
  std::vector<sagas::http_header> headers;
  headers.reserve(lines.size());
  for (const auto& line : lines) {
    const auto header = sagas::parse_header(line);
    if (!header) return config::refused(header.error().message);
    headers.push_back(*header);
  }
  if (sagas::find_header(headers, "authorization"))
    return config::refused("keep credentials out of this file: use token, or username and password");
  return headers;
}

const service_settings& service_named(const settings& all, const std::string& name) {
  static const service_settings defaults;
  const auto found = all.declared.find(name);
  return found == all.declared.end() ? defaults : found->second;
}
service_settings& service_named(settings& all, const std::string& name) { return all.declared[name]; }

config::problems check_service(const service_settings& service, bool has_vault) {
  config::problems problems;
  const auto require = [&](bool holds, const char* key, const char* message) {
    if (!holds) problems.push_back({error_kind::invalid, "config_value", message, key});
  };
  require(!service.url.empty(), "", "it needs a url, such as \"https://api.example.com/v1\"");
  require(service.url.empty() || service.insecure || http_client::parse_trusted_url(service.url), "url",
          "use https for another machine, or set insecure = true on a trusted private network");
  require(service.token.empty() || service.username.empty(), "token", "use either token, or username and password");
  require(service.token_header.empty() || !service.token.empty(), "token_header", "it needs a token");
  require(service.username.empty() || !service.password.empty(), "username", "it needs a password");
  require(service.password.empty() || !service.username.empty(), "password", "it needs a username");
  require(has_vault || !service.token.starts_with("vault:"), "token", "the config has no [vault]");
  require(has_vault || !service.password.starts_with("vault:"), "password", "the config has no [vault]");
  return problems;
}

result<config::table> service_table(const std::string& name) {
  if (!schema::pattern("[a-z][a-z0-9_-]{0,63}").matches(name))
    return config::refused(
        "a service's name has up to 64 lowercase letters, digits, '_' and '-', and starts with a letter");
  const auto field = [&name](auto member) {
    return [ name, member ](auto& all) -> auto& { return service_named(all, name).*member; };
  };
  const auto secret = config::text("file:PATH, env:NAME or vault:MOUNT/PATH#FIELD", access::parse_secret_place);
  const auto header_name = config::text("a header name", parse_header_name);
  config::table made =
      config::table_of<settings>("services." + name)
          .key("url", config::text("https://HOST[:PORT][/PATH]", parse_url_setting), field(&service_settings::url))
          .key("insecure", config::boolean(), field(&service_settings::insecure))
          .key("authority", config::file(), field(&service_settings::authority))
          .key("token", secret, field(&service_settings::token))
          .key("token_header", header_name, field(&service_settings::token_header))
          .key("username", config::text("a user name", parse_username), field(&service_settings::username))
          .key("password", secret, field(&service_settings::password))
          .key("headers", config::list("a list of \"Name: value\"", parse_headers), field(&service_settings::headers))
          .key("idempotency_header", header_name, field(&service_settings::idempotency_header))
          .key("personal_fields", config::boolean(), field(&service_settings::personal_fields))
          .key("timeout_ms", config::span<std::chrono::milliseconds>(10, 600'000), field(&service_settings::timeout))
          .key("requests_per_second", config::integer(0, 1'000'000, "0 (no limit) to 1000000"),
               field(&service_settings::requests_per_second))
          .key("max_concurrency", config::integer(1, 1024), field(&service_settings::max_concurrency));
  made.check = [name](const config::values& all) {
    return check_service(service_named(all.of<settings>(), name), !all.of<access::vault_settings>().url.empty());
  };
  return made;
}

config::problems unreadable_authorities(const settings& all) {
  config::problems problems;
  for (const auto& [name, service] : all.declared) {
    if (service.authority.empty()) continue;
    if (const auto session = http_client::authorities(service.authority).session_with("example.com"); !session)
      problems.push_back({error_kind::invalid, "config_value", session.error().message, name + ".authority"});
  }
  return problems;
}

std::vector<std::string> service_names(const config::values& all) {
  const auto& declared = all.of<settings>().declared;
  std::vector<std::string> names;
  names.reserve(declared.size());
  for (const auto& entry : declared) names.push_back(entry.first);
  return names;
}

}  // namespace

result<http_client::url> parse_base_url(std::string_view text) {
  auto url = http_client::parse_foreign_url(text);
  if (!url) return config::refused(url.error().message);
  if (url->target.find('?') != std::string::npos) return config::refused("the URL must not have a query");
  if (const auto valid = sagas::check_request({.method = "GET", .path = url->target}); !valid)
    return config::refused(
        "the URL's path has an empty segment, a dot segment or a character that must be percent-encoded");
  if (url->target.ends_with('/')) url->target.pop_back();
  return url;
}

config::table table() {
  config::table made =
      config::table_of<settings>("services")
          .key("callback_url", config::text("https://HOST[:PORT][/PATH]", parse_url_setting), &settings::callback_url)
          .files(unreadable_authorities);
  made.subtable = service_table;
  made.subtable_names = service_names;
  return made;
}

std::string callback_base_url(const config::values& config, std::uint16_t http_port) {
  if (const auto& own = config.of<settings>().callback_url; !own.empty()) return own;
  if (const auto& public_url = config.of<access::settings>().url; !public_url.empty()) return public_url;
  if (http_port == 0) return {};
  auto address = config.of<http::settings>().listen;
  if (address.host == "0.0.0.0" || address.host == "::") address.host = "localhost";
  address.port = http_port;
  return (config.of<tls::settings>().certificate.empty() ? "http://" : "https://") + to_text(address);
}

}  // namespace bv::services
