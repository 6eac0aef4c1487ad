#include "protocols/kafka/settings.hpp"

#include <algorithm>
#include <utility>

#include "base/schema/validation.hpp"
#include "protocols/access/config/secrets.hpp"
#include "protocols/http_client/client.hpp"
#include "protocols/kafka/properties.hpp"
#include "protocols/kafka/token_source.hpp"

namespace bv::kafka {
namespace {

constexpr std::size_t topics_per_connector_max = 100;

result<std::vector<std::string>> parse_brokers(const std::vector<std::string>& brokers) {
  const schema::pattern address(R"(([A-Za-z0-9._-]+|\[[0-9A-Fa-f:.]+\]):[1-9][0-9]{0,4})");
  for (const auto& broker : brokers)
    if (!address.matches(broker) || std::stoi(broker.substr(broker.rfind(':') + 1)) > 65535)
      return config::refused("each broker must be HOST:PORT, such as \"kafka-1.example.com:9092\"");
  return brokers;
}

result<std::string> parse_topic(std::string_view name) {
  if (schema::pattern("[A-Za-z0-9._-]{1,249}").matches(name) && name != "." && name != "..") return std::string(name);
  return config::refused("a topic's name has up to 249 letters, digits, '.', '_' and '-'");
}

result<std::vector<std::string>> parse_topics(const std::vector<std::string>& topics) {
  if (topics.size() > topics_per_connector_max)
    return config::refused("it can have at most " + std::to_string(topics_per_connector_max) + " topics");
  for (const auto& topic : topics) {
    BV_TRY(parse_topic(topic));
    if (std::ranges::count(topics, topic) > 1) return config::refused("it lists " + config::quoted(topic) + " twice");
  }
  return topics;
}

result<std::string> parse_any_text(std::string_view text) { return std::string(text); }

/// Of `config::table::check`.
struct problem_list {
  void require(bool holds, std::string key, std::string message) {
    if (!holds) found.push_back({error_kind::invalid, "config_value", std::move(message), std::move(key)});
  }
  config::problems found;
};

/// Reading gives the defaults for a name that is absent, and writing adds it.
template <class Entry>
const Entry& entry_named(const std::map<std::string, Entry>& entries, const std::string& name) {
  static const Entry defaults{};
  const auto found = entries.find(name);
  return found == entries.end() ? defaults : found->second;
}
template <class Entry>
Entry& entry_named(std::map<std::string, Entry>& entries, const std::string& name) {
  return entries[name];
}

template <class Entry>
auto names_in(std::map<std::string, Entry> settings::*member) {
  return [member](const config::values& all) {
    const auto& entries = all.of<settings>().*member;
    std::vector<std::string> names;
    names.reserve(entries.size());
    for (const auto& entry : entries) names.push_back(entry.first);
    return names;
  };
}

/// An accessor for one member of the named entry.
template <class Entries, class Member>
auto entry_field(Entries entries, const std::string& name, Member member) {
  return [ entries, name, member ](auto& all) -> auto& { return entry_named(all.*entries, name).*member; };
}

result<config::table> outgoing_table(const std::string& name) {
  BV_TRY(connector::check_name(name));
  const auto field = [&name](auto member) { return entry_field(&settings::outgoing, name, member); };
  config::table made =
      connector::with_outgoing_keys(config::table_of<settings>("kafka.out." + name), field(&outgoing_settings::common))
          .key("topic", config::text("a topic", parse_topic), field(&outgoing_settings::topic));
  made.check = [name](const config::values& all) {
    const auto& own = entry_named(all.of<settings>().outgoing, name);
    problem_list problems{connector::check(own.common)};
    problems.require(!own.topic.empty(), "", "it needs a topic");
    return problems.found;
  };
  return made;
}

result<config::table> incoming_table(const std::string& name) {
  BV_TRY(connector::check_name(name));
  const auto field = [&name](auto member) { return entry_field(&settings::incoming, name, member); };
  config::table made =
      connector::inbound::with_keys(config::table_of<settings>("kafka.in." + name), field(&incoming_settings::common))
          .key("topics", config::list("a list of topics", parse_topics), field(&incoming_settings::topics))
          .key("group", config::text("a consumer group", parse_any_text), field(&incoming_settings::group))
          .key("dead_letter_topic", config::text("a topic", parse_topic), field(&incoming_settings::dead_letter_topic));
  made.check = [name](const config::values& all) {
    const auto& kafka = all.of<settings>();
    const auto& own = entry_named(kafka.incoming, name);
    const auto has_same_group = [&own](const auto& other) { return other.second.group == own.group; };
    problem_list problems{connector::inbound::check(own.common)};
    problems.require(!own.topics.empty(), "", "it needs topics");
    problems.require(!own.group.empty(), "", "it needs a group");
    problems.require(!own.dead_letter_topic.empty(), "", "it needs a dead_letter_topic");
    problems.require(std::ranges::count(own.topics, own.dead_letter_topic) == 0, "dead_letter_topic",
                     "it must not be one of the connector's topics");
    problems.require(own.group.empty() || std::ranges::count_if(kafka.incoming, has_same_group) == 1, "group",
                     "each connector needs a group of its own");
    problems.require(!kafka.outgoing.contains(name), "", "an outgoing connector has the same name");
    return problems.found;
  };
  return made;
}

result<std::string> property_text(const std::string& name, const config::value& given) {
  std::string text;
  if (const auto* const number = std::get_if<std::int64_t>(&given))
    text = std::to_string(*number);
  else if (const auto* const flag = std::get_if<bool>(&given))
    text = *flag ? "true" : "false";
  else if (const auto* const quoted = std::get_if<std::string>(&given))
    text = *quoted;
  else
    return config::refused("write a list as one string, with commas");
  BV_TRY(check_property(name, text));
  return text;
}

config::key property_key(const std::string& name, config::kind written) {
  config::form<std::string> form{written, "a value of that librdkafka property",
                                 [name](const config::value& given) { return property_text(name, given); }};
  const auto field = [name](auto& all) -> auto& { return entry_named(all.properties, name); };
  const config::table made = config::table_of<settings>("").key(name, std::move(form), field);
  return made.keys.front();
}

config::problems check_properties(const config::values& all) {
  const auto& kafka = all.of<settings>();
  problem_list problems{check_property_combination(kafka)};
  for (const auto& [name, value] : kafka.properties) {
    problems.require(!is_token_property(name) || kafka.sasl == "OAUTHBEARER", name,
                     "it needs [kafka] sasl = \"oauthbearer\"");
    problems.require(
        !is_secret_property(name) || !value.starts_with("vault:") || !all.of<access::vault_settings>().url.empty(),
        name, "the config has no [vault]");
  }
  return problems.found;
}

result<config::table> kafka_subtable(const std::string& name) {
  config::table made{.name = "kafka." + name};
  if (name == "out") {
    made.subtable = outgoing_table;
    made.subtable_names = names_in(&settings::outgoing);
  } else if (name == "in") {
    made.subtable = incoming_table;
    made.subtable_names = names_in(&settings::incoming);
  } else if (name == "properties") {
    made.free_key = property_key;
    made.subtable_names = names_in(&settings::properties);
    made.check = check_properties;
  } else {
    return config::refused("its tables are [kafka.out.NAME], [kafka.in.NAME] and [kafka.properties]");
  }
  return made;
}

/// Either the node fetches tokens, or librdkafka makes unsigned ones for a development broker.
void check_token_origin(const settings& kafka, problem_list& problems) {
  const auto has = [&kafka](const char* name) { return kafka.properties.contains(name); };
  const auto unsigned_tokens = kafka.properties.find("enable.sasl.oauthbearer.unsecure.jwt");
  if (unsigned_tokens != kafka.properties.end() && unsigned_tokens->second != "false")
    return problems.require(!has(token_endpoint_property), "sasl", "unsigned tokens exclude a token endpoint");
  problems.require(has(token_endpoint_property) && has(client_id_property) && has(client_secret_property), "sasl",
                   std::string("it needs the properties ") + token_endpoint_property + ", " + client_id_property +
                       " and " + client_secret_property);
}

config::problems check_connection(const config::values& all) {
  const auto& kafka = all.of<settings>();
  const auto is_local = [](const std::string& broker) {
    return http_client::parse_trusted_url("http://" + broker).has_value();
  };
  const bool uses_password = kafka.sasl == "PLAIN" || kafka.sasl.starts_with("SCRAM");
  problem_list problems;
  problems.require(!kafka.brokers.empty() || (kafka.outgoing.empty() && kafka.incoming.empty()), "",
                   "its connectors need brokers, such as [\"kafka-1.example.com:9092\"]");
  problems.require(kafka.tls || kafka.insecure || std::ranges::all_of(kafka.brokers, is_local), "brokers",
                   "set tls = true for another machine, or insecure = true on a trusted private network");
  problems.require(kafka.tls || kafka.authority.empty(), "authority", "it needs tls = true");
  problems.require(kafka.tls || kafka.certificate.empty(), "certificate", "it needs tls = true");
  problems.require(kafka.certificate.empty() || !kafka.key.empty(), "certificate", "it needs a key");
  problems.require(kafka.key.empty() || !kafka.certificate.empty(), "key", "it needs a certificate");
  problems.require(!uses_password || (!kafka.username.empty() && !kafka.password.empty()), "sasl",
                   "it needs a username and a password");
  problems.require(uses_password || (kafka.username.empty() && kafka.password.empty()),
                   kafka.username.empty() ? "password" : "username",
                   "it needs sasl = \"plain\", \"scram-sha-256\" or \"scram-sha-512\"");
  problems.require(!kafka.password.starts_with("vault:") || !all.of<access::vault_settings>().url.empty(), "password",
                   "the config has no [vault]");
  if (kafka.sasl == "OAUTHBEARER") check_token_origin(kafka, problems);
  return problems.found;
}

}  // namespace

config::table table() {
  const auto mechanism = config::choice<std::string>("none, plain, scram-sha-256, scram-sha-512, oauthbearer or gssapi",
                                                     {{"none", ""},
                                                      {"plain", "PLAIN"},
                                                      {"scram-sha-256", "SCRAM-SHA-256"},
                                                      {"scram-sha-512", "SCRAM-SHA-512"},
                                                      {"oauthbearer", "OAUTHBEARER"},
                                                      {"gssapi", "GSSAPI"}});
  const auto codec = config::choice<std::string>(
      "none, gzip, snappy, lz4 or zstd",
      {{"none", "none"}, {"gzip", "gzip"}, {"snappy", "snappy"}, {"lz4", "lz4"}, {"zstd", "zstd"}});
  const auto secret = config::text("file:PATH, env:NAME or vault:MOUNT/PATH#FIELD", access::parse_secret_place);
  config::table made = config::table_of<settings>("kafka")
                           .key("brokers", config::list("a list of HOST:PORT", parse_brokers), &settings::brokers)
                           .key("tls", config::boolean(), &settings::tls)
                           .key("insecure", config::boolean(), &settings::insecure)
                           .key("authority", config::file(), &settings::authority)
                           .key("certificate", config::file(), &settings::certificate)
                           .key("key", config::file(), &settings::key)
                           .key("sasl", mechanism, &settings::sasl)
                           .key("username", config::text("a user name", parse_any_text), &settings::username)
                           .key("password", secret, &settings::password)
                           .key("compression", codec, &settings::compression)
                           .files(check_tls_files);
  made.check = check_connection;
  made.subtable = kafka_subtable;
  made.subtable_names = [](const config::values&) { return std::vector<std::string>{"in", "out", "properties"}; };
  return made;
}

}  // namespace bv::kafka
