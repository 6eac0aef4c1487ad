#include "protocols/amqp/settings.hpp"

#include <algorithm>
#include <utility>

#include "protocols/access/config/secrets.hpp"
#include "protocols/amqp/socket.hpp"
#include "protocols/amqp/topology.hpp"

namespace bv::amqp {
namespace {

/// AMQP allows 255 bytes, which must also hold the suffixes of derived names.
constexpr std::size_t name_size_bytes_max = 200;
constexpr std::size_t brokers_max = 32, binding_keys_max = 100, retry_delays_max = 10;
constexpr duration retry_delay_max = std::chrono::days{30};

result<std::string> parse_broker_name(std::string_view name) {
  if (name.empty() || name.size() > name_size_bytes_max)
    return config::refused("it must have 1 to " + std::to_string(name_size_bytes_max) + " bytes");
  return std::string(name);
}

result<std::string> parse_routing_key(std::string_view pattern) {
  BV_TRY(routing_key_template::parse(pattern));
  return parse_broker_name(pattern);
}

result<std::vector<config::listen_address>> parse_brokers(const std::vector<std::string>& texts) {
  if (texts.size() > brokers_max) return config::refused("list at most " + std::to_string(brokers_max) + " brokers");
  std::vector<config::listen_address> brokers;
  brokers.reserve(texts.size());
  for (const auto& text : texts) {
    // The message of parse_address() would repeat a password.
    if (text.find_first_of("@/") != std::string::npos)
      return config::refused("write HOST:PORT, not a URL; use the keys username, password, vhost and tls");
    BV_ASSIGN(auto address, config::parse_address(text));
    if (address.port == 0) return config::refused("a broker's port cannot be 0");
    brokers.push_back(std::move(address));
  }
  return brokers;
}

result<std::vector<std::string>> parse_binding_keys(const std::vector<std::string>& keys) {
  if (keys.empty() || keys.size() > binding_keys_max)
    return config::refused("list 1 to " + std::to_string(binding_keys_max) + " keys");
  for (const auto& key : keys) BV_TRY(parse_broker_name(key));
  return keys;
}

result<std::vector<duration>> parse_retry_delays(const std::vector<std::string>& texts) {
  if (texts.size() > retry_delays_max)
    return config::refused("list at most " + std::to_string(retry_delays_max) + " delays");
  std::vector<duration> delays;
  delays.reserve(texts.size());
  for (const auto& text : texts) {
    BV_ASSIGN(const auto delay, config::parse_age(text));
    if (delay > retry_delay_max) return config::refused("a delay can be at most 30d");
    delays.push_back(delay);
  }
  return delays;
}

template <class Connector>
const Connector& entry_named(const std::map<std::string, Connector>& connectors, const std::string& name) {
  static const Connector defaults;
  const auto found = connectors.find(name);
  return found == connectors.end() ? defaults : found->second;
}
template <class Connector>
Connector& entry_named(std::map<std::string, Connector>& connectors, const std::string& name) {
  return connectors[name];
}

template <class Connector>
std::vector<std::string> entry_names(const std::map<std::string, Connector>& connectors) {
  std::vector<std::string> names;
  names.reserve(connectors.size());
  for (const auto& entry : connectors) names.push_back(entry.first);
  return names;
}

void require_that(config::problems& problems, bool holds, const char* key, const char* message) {
  if (!holds) problems.push_back({error_kind::invalid, "config_value", message, key});
}

config::problems check_sink(const settings& all, const std::string& name) {
  const auto& sink = entry_named(all.sinks, name);
  auto problems = connector::check(sink.common);
  const bool shares_exchange = std::ranges::any_of(
      all.sinks, [&](const auto& other) { return other.first != name && other.second.exchange == sink.exchange; });
  require_that(problems, !sink.exchange.empty(), "", "it needs an exchange, such as \"app.events\"");
  require_that(problems, sink.queue.empty() || sink.declare, "queue", "it needs declare = true");
  require_that(problems, sink.queue.empty() || !shares_exchange, "queue",
               "it would also receive the events of another connector; give this connector its own exchange");
  require_that(problems, !sink.queue.empty() || sink.retry_delays == sink_settings{}.retry_delays, "retry_delays",
               "it needs a queue");
  return problems;
}

config::problems check_source(const source_settings& source) {
  auto problems = connector::inbound::check(source.common);
  require_that(problems, !source.queue.empty(), "", "it needs a queue, such as \"app.commands\"");
  require_that(problems, source.exchange.empty() || source.declare, "exchange", "it needs declare = true");
  require_that(problems, !source.exchange.empty() || source.binding_keys == source_settings{}.binding_keys,
               "binding_keys", "it needs an exchange");
  require_that(problems, source.exchange != dead_letter_exchange(source), "dead_letter_exchange",
               "dead letters would return to the queue; choose another exchange");
  return problems;
}

config::problems check_brokers(const config::values& config) {
  const auto& all = config.of<settings>();
  config::problems problems;
  if (all.brokers.empty() && all.sinks.empty() && all.sources.empty()) return problems;
  const bool local = std::ranges::all_of(all.brokers, [](const config::listen_address& broker) {
    return broker.host == "localhost" || broker.host == "127.0.0.1" || broker.host == "::1";
  });
  require_that(problems, !all.brokers.empty(), "", "it needs brokers, such as [\"rabbit.example.com:5671\"]");
  require_that(problems, !all.username.empty() && !all.password.empty(), "brokers",
               "they need a username and a password");
  require_that(problems, all.tls || all.insecure || local, "brokers",
               "set tls = true for another machine, or insecure = true on a trusted private network");
  require_that(problems, all.tls || all.authority.empty(), "authority", "it needs tls = true");
  require_that(problems, all.tls || all.certificate.empty(), "certificate", "it needs tls = true");
  require_that(problems, all.certificate.empty() || !all.key.empty(), "certificate", "it needs a key");
  require_that(problems, all.key.empty() || !all.certificate.empty(), "key", "it needs a certificate");
  require_that(problems, !all.password.starts_with("vault:") || !config.of<access::vault_settings>().url.empty(),
               "password", "the config has no [vault]");
  return problems;
}

config::problems unreadable_tls_files(const settings& all) {
  if (!all.tls) return {};
  const auto session = tls_session(all, "example.com");
  if (session) return {};
  const auto& file = session.error().context;
  const char* const key = file.empty() ? "authority" : file == all.certificate ? "certificate" : "key";
  return {{error_kind::invalid, "config_value", session.error().message, key}};
}

result<config::table> sink_table(const std::string& name) {
  BV_TRY(connector::check_name(name));
  const auto field = [&name](auto member) {
    return [ name, member ](auto& all) -> auto& { return entry_named(all.sinks, name).*member; };
  };
  const auto policy = config::choice<unroutable_policy>("wait, dead-letter or discard",
                                                        {{"wait", unroutable_policy::wait},
                                                         {"dead-letter", unroutable_policy::dead_letter},
                                                         {"discard", unroutable_policy::discard}});
  config::table made =
      connector::with_outgoing_keys(config::table_of<settings>("amqp.out." + name), field(&sink_settings::common))
          .key("exchange", config::text("an exchange's name", parse_broker_name), field(&sink_settings::exchange))
          .key("routing_key", config::text("a text with placeholders", parse_routing_key),
               field(&sink_settings::routing_key))
          .key("unroutable", policy, field(&sink_settings::unroutable))
          .key("max_message_bytes", config::integer(1, 512 << 20), field(&sink_settings::message_size_bytes_max))
          .key("declare", config::boolean(), field(&sink_settings::declare))
          .key("queue", config::text("a queue's name", parse_broker_name), field(&sink_settings::queue))
          .key("retry_delays", config::list("a list such as [\"5s\", \"1m\"]", parse_retry_delays),
               field(&sink_settings::retry_delays));
  made.check = [name](const config::values& all) { return check_sink(all.of<settings>(), name); };
  return made;
}

result<config::table> source_table(const std::string& name) {
  BV_TRY(connector::check_name(name));
  const auto field = [&name](auto member) {
    return [ name, member ](auto& all) -> auto& { return entry_named(all.sources, name).*member; };
  };
  const auto exchange = config::text("an exchange's name", parse_broker_name);
  config::table made =
      connector::inbound::with_keys(config::table_of<settings>("amqp.in." + name), field(&source_settings::common))
          .key("queue", config::text("a queue's name", parse_broker_name), field(&source_settings::queue))
          .key("dead_letter_exchange", exchange, field(&source_settings::dead_letter_exchange))
          .key("declare", config::boolean(), field(&source_settings::declare))
          .key("single_active_consumer", config::boolean(), field(&source_settings::single_active_consumer))
          .key("exchange", exchange, field(&source_settings::exchange))
          .key("binding_keys", config::list("a list of topic patterns", parse_binding_keys),
               field(&source_settings::binding_keys));
  made.check = [name](const config::values& all) {
    return check_source(entry_named(all.of<settings>().sources, name));
  };
  return made;
}

result<config::table> direction_table(const std::string& direction) {
  if (direction != "out" && direction != "in")
    return config::refused("a connector's table is [amqp.out.NAME] or [amqp.in.NAME]");
  const bool outgoing = direction == "out";
  config::table made = config::table_of<settings>("amqp." + direction);
  made.subtable = outgoing ? sink_table : source_table;
  made.subtable_names = [outgoing](const config::values& all) {
    return outgoing ? entry_names(all.of<settings>().sinks) : entry_names(all.of<settings>().sources);
  };
  return made;
}

}  // namespace

config::table table() {
  config::table made =
      config::table_of<settings>("amqp")
          .key("brokers", config::list("a list of HOST:PORT", parse_brokers), &settings::brokers)
          .key("vhost", config::text("a virtual host", parse_broker_name), &settings::vhost)
          .key("username", config::text("a user name", parse_broker_name), &settings::username)
          .key("password", config::text("file:PATH, env:NAME or vault:MOUNT/PATH#FIELD", access::parse_secret_place),
               &settings::password)
          .key("tls", config::boolean(), &settings::tls)
          .key("insecure", config::boolean(), &settings::insecure)
          .key("authority", config::file(), &settings::authority)
          .key("certificate", config::file(), &settings::certificate)
          .key("key", config::file(), &settings::key)
          .key("heartbeat_s", config::span<std::chrono::seconds>(1, 600), &settings::heartbeat)
          .key("timeout_ms", config::span<std::chrono::milliseconds>(100, 600'000), &settings::timeout)
          .files(unreadable_tls_files);
  made.check = check_brokers;
  made.subtable = direction_table;
  made.subtable_names = [](const config::values&) { return std::vector<std::string>{"in", "out"}; };
  return made;
}

}  // namespace bv::amqp
