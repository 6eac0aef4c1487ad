#include "protocols/postgres/settings.hpp"

#include <algorithm>
#include <utility>

#include "base/schema/tables/event_table.hpp"
#include "protocols/access/config/secrets.hpp"
#include "protocols/http_client/authorities.hpp"

namespace bv::postgres {
namespace {

constexpr std::size_t standbys_max = 8;

result<std::vector<config::listen_address>> parse_standbys(const std::vector<std::string>& texts) {
  if (texts.size() > standbys_max) return config::refused("list at most " + std::to_string(standbys_max) + " servers");
  std::vector<config::listen_address> standbys;
  standbys.reserve(texts.size());
  for (const auto& text : texts) {
    BV_ASSIGN(auto address, parse_server(text));
    standbys.push_back(std::move(address));
  }
  return standbys;
}

result<std::string> parse_server_name(std::string_view name) {
  if (name.empty() || name.size() > schema::sql_name_bytes_max) return config::refused("it must have 1 to 63 bytes");
  return std::string(name);
}

result<std::string> parse_schema_name(std::string_view name) {
  if (schema::pattern("[a-z][a-z0-9_]{0,62}").matches(name) && !name.starts_with("pg_")) return std::string(name);
  return config::refused("it has up to 63 lowercase letters, digits and '_', and starts with a letter, but not 'pg_'");
}

const sink_settings& sink_named(const settings& all, const std::string& name) {
  static const sink_settings defaults;
  const auto found = all.sinks.find(name);
  return found == all.sinks.end() ? defaults : found->second;
}
sink_settings& sink_named(settings& all, const std::string& name) { return all.sinks[name]; }

config::problems check_sink(const settings& all, const std::string& name) {
  const auto& sink = sink_named(all, name);
  auto problems = connector::check(sink.common);
  const auto shares_schema = [&](const auto& other) {
    return other.first < name && other.second.schema == sink.schema;
  };
  if (std::ranges::any_of(all.sinks, shares_schema))
    problems.push_back({error_kind::invalid, "config_value", "each connector needs its own schema", ""});
  return problems;
}

config::problems check_server(const config::values& config) {
  const auto& all = config.of<settings>();
  config::problems problems;
  if (all.server.port == 0 && all.sinks.empty()) return problems;
  const auto require = [&](bool holds, const char* key, const char* message) {
    if (!holds) problems.push_back({error_kind::invalid, "config_value", message, key});
  };
  const auto is_protected = [&](const config::listen_address& server) {
    return all.tls || all.insecure || server.host == "localhost" || server.host == "127.0.0.1" || server.host == "::1";
  };
  const char* const unprotected = "set tls = true for another machine, or insecure = true on a trusted private network";
  require(all.server.port != 0, "", R"(it needs a server, such as "db.example.com:5432")");
  require(!all.database.empty() && !all.username.empty(), "server", "it needs a database and a username");
  require(!all.password.empty() || !all.certificate.empty(), "server", "it needs a password or a certificate");
  require(is_protected(all.server), "server", unprotected);
  require(std::ranges::all_of(all.standbys, is_protected), "standbys", unprotected);
  require(all.verify_host || !all.authority.empty(), "verify_host",
          "it needs an authority: with the system's trust store, anybody's certificate would be accepted");
  require(all.tls || all.authority.empty(), "authority", "it needs tls = true");
  require(all.tls || all.certificate.empty(), "certificate", "it needs tls = true");
  require(all.certificate.empty() || !all.key.empty(), "certificate", "it needs a key");
  require(all.key.empty() || !all.certificate.empty(), "key", "it needs a certificate");
  require(!all.password.starts_with("vault:") || !config.of<access::vault_settings>().url.empty(), "password",
          "the config has no [vault]");
  return problems;
}

/// libpq reads the files again for each connection.
config::problems unreadable_tls_files(const settings& all) {
  if (!all.tls) return {};
  if (const auto session = http_client::authorities(all.authority).session_with("example.com"); !session)
    return {{error_kind::invalid, "config_value", session.error().message, "authority"}};
  if (all.certificate.empty()) return {};
  const auto identity = openssl::new_context(openssl::role::client);
  const auto used =
      identity ? openssl::use_certificate(**identity, all.certificate, all.key) : failure(identity.error());
  if (used) return {};
  const char* const key = used.error().context == all.certificate ? "certificate" : "key";
  return {{error_kind::invalid, "config_value", used.error().message, key}};
}

result<config::table> sink_table(const std::string& name) {
  using connector::outgoing_settings;
  BV_TRY(connector::check_name(name));
  const auto common = [&name](auto member) {
    return [ name, member ](auto& all) -> auto& { return sink_named(all, name).common.*member; };
  };
  const auto schema_name = [name](auto& all) -> auto& { return sink_named(all, name).schema; };
  config::table made = config::table_of<settings>("postgres.out." + name)
                           .key("events", connector::events_form(), common(&outgoing_settings::events))
                           .key("schema", config::text("a schema's name", parse_schema_name), schema_name)
                           .key("personal_fields", config::boolean(), common(&outgoing_settings::personal_fields))
                           .key("start", connector::start_form(), common(&outgoing_settings::start))
                           .key("tenant", connector::tenant_form(), common(&outgoing_settings::tenant));
  made.check = [name](const config::values& all) { return check_sink(all.of<settings>(), name); };
  return made;
}

result<config::table> direction_table(const std::string& direction) {
  if (direction != "out") return config::refused("a connector's table is [postgres.out.NAME]");
  config::table made = config::table_of<settings>("postgres.out");
  made.subtable = sink_table;
  made.subtable_names = [](const config::values& all) {
    const auto& sinks = all.of<settings>().sinks;
    std::vector<std::string> names;
    names.reserve(sinks.size());
    for (const auto& entry : sinks) names.push_back(entry.first);
    return names;
  };
  return made;
}

}  // namespace

result<config::listen_address> parse_server(std::string_view text) {
  if (text.find_first_of("@/=, ") != std::string_view::npos)
    return config::refused(
        "write one HOST:PORT, not a URL; use the keys standbys, database, username, password and tls");
  BV_ASSIGN(auto address, config::parse_address(text));
  if (address.port == 0) return config::refused("the server's port cannot be 0");
  return address;
}

config::table table() {
  config::table made =
      config::table_of<settings>("postgres")
          .key("server", config::text("HOST:PORT", parse_server), &settings::server)
          .key("standbys", config::list("a list of HOST:PORT", parse_standbys), &settings::standbys)
          .key("database", config::text("a database's name", parse_server_name), &settings::database)
          .key("username", config::text("a user name", parse_server_name), &settings::username)
          .key("password", config::text("file:PATH, env:NAME or vault:MOUNT/PATH#FIELD", access::parse_secret_place),
               &settings::password)
          .key("tls", config::boolean(), &settings::tls)
          .key("verify_host", config::boolean(), &settings::verify_host)
          .key("insecure", config::boolean(), &settings::insecure)
          .key("authority", config::file(), &settings::authority)
          .key("certificate", config::file(), &settings::certificate)
          .key("key", config::file(), &settings::key)
          .key("timeout_ms", config::span<std::chrono::milliseconds>(1000, 3'600'000), &settings::timeout)
          .files(unreadable_tls_files);
  made.check = check_server;
  made.subtable = direction_table;
  made.subtable_names = [](const config::values&) { return std::vector<std::string>{"out"}; };
  return made;
}

}  // namespace bv::postgres
