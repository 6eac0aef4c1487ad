#include "protocols/kafka/properties.hpp"

#include <algorithm>
#include <array>

#include "base/schema/validation.hpp"
#include "protocols/access/config/secrets.hpp"
#include "protocols/kafka/client.hpp"
#include "protocols/kafka/token_source.hpp"
#include "protocols/tls/system_authorities.hpp"

namespace bv::kafka {
namespace {

struct reserved_properties {
  const char* pattern;
  const char* reason;
};

/// The patterns include librdkafka's aliases.
constexpr std::array<reserved_properties, 13> reserved{{
    {"bootstrap.servers|metadata.broker.list", "use [kafka] brokers"},
    {"security.protocol|sasl.(mechanisms?|username|password)", "use [kafka] tls, sasl, username and password"},
    {"ssl.(ca|certificate|key).location", "use [kafka] authority, certificate and key"},
    {"compression.(codec|type)", "use [kafka] compression"},
    {"group.id", "use [kafka.in.NAME] group"},
    {"auto.offset.reset", "a reset would skip or repeat records; use `bv connectors seek` instead"},
    {"(request.required.)?acks|delivery.report.only.error|(message|delivery).timeout.ms|(message.send.max.)?retries",
     "a record counts as delivered only when all in-sync replicas have it, however long that takes"},
    {"enable.(idempotence|gapless.guarantee)|partitioner|queuing.strategy",
     "the order of an entity's events depends on it"},
    {"transactional.id", "connectors do not use transactions"},
    {"enable.auto.(commit|offset.store)|auto.commit.enable|offset.store.*|enable.partition.eof",
     "the connector commits an offset after the record's command is committed"},
    {"queue.buffering.max.(messages|kbytes)", "the connector limits the records in flight"},
    {"enabled_events|log.queue|internal.termination.signal|plugin.library.paths", "it would interfere with the node"},
    {"(test|ut)[._].*", "it is only for librdkafka's own tests"},
}};

property_map common_properties(const settings& kafka) {
  property_map properties{{"client.id", "bitvelocity"},
                          {"allow.auto.create.topics", "false"},
                          {"socket.keepalive.enable", "true"},
                          {"socket.nagle.disable", "true"}};
  for (const auto& [name, value] : kafka.properties) properties[name] = value;
  std::string brokers;
  for (const auto& broker : kafka.brokers) brokers.append(brokers.empty() ? "" : ",").append(broker);
  const property_map connection{
      {"bootstrap.servers", brokers},
      {"security.protocol", std::string(kafka.sasl.empty() ? "" : "sasl_") + (kafka.tls ? "ssl" : "plaintext")},
      {"ssl.ca.location", kafka.tls ? openssl::authorities_file(kafka.authority) : kafka.authority},
      {"ssl.certificate.location", kafka.certificate},
      {"ssl.key.location", kafka.key},
      {"sasl.mechanisms", kafka.sasl},
      {"sasl.username", kafka.username},
      {"sasl.password", kafka.password}};
  for (const auto& [name, value] : connection)
    if (!value.empty()) properties[name] = value;
  return properties;
}

property_map producer_properties(const settings& kafka) {
  auto properties = common_properties(kafka);
  properties["compression.codec"] = kafka.compression;
  properties["enable.idempotence"] = "true";     // also acks=all and unlimited retries
  properties["partitioner"] = "murmur2_random";  // as the Java client
  properties["message.timeout.ms"] = "0";
  return properties;
}

result<void> try_client(rd_kafka_type_t type, const property_map& properties) {
  BV_TRY(client::make(type, properties, {}));
  return {};
}

}  // namespace

property_map event_producer_properties(const settings& kafka) {
  auto properties = producer_properties(kafka);
  // Otherwise librdkafka continues after a batch that the broker has rejected, and later events overtake it.
  properties["enable.gapless.guarantee"] = "true";
  return properties;
}

property_map dead_letter_producer_properties(const settings& kafka) {
  auto properties = producer_properties(kafka);
  properties["batch.num.messages"] = "1";  // a broker rejects whole batches, and we must know which record is too large
  return properties;
}

property_map consumer_properties(const settings& kafka, const incoming_settings& incoming) {
  auto properties = common_properties(kafka);
  properties.emplace("session.timeout.ms", "10000");  // how long the partitions of a crashed node are not consumed
  properties.emplace("queued.max.messages.kbytes", "16384");
  properties["group.id"] = incoming.group;
  properties["auto.offset.reset"] = "error";
  properties["enable.partition.eof"] = "true";
  properties["enable.auto.commit"] = "false";
  properties["enable.auto.offset.store"] = "false";
  return properties;
}

bool is_secret_property(const std::string& name) {
  return name.ends_with(".password") || name.ends_with(".secret") || name == "ssl.key.pem";
}

result<void> check_property(const std::string& name, const std::string& value) {
  constexpr std::string_view optional_prefix = "topic.";  // librdkafka accepts it before any property of topics
  const auto bare_name = name.starts_with(optional_prefix) ? name.substr(optional_prefix.size()) : name;
  for (const auto& [pattern, reason] : reserved)
    if (schema::pattern(pattern).matches(bare_name)) return config::refused(std::string("it cannot be set: ") + reason);
  if (name == "partition.assignment.strategy" && value != "range" && value != "roundrobin")
    return config::refused("it must be range or roundrobin");
  if (is_secret_property(name)) BV_TRY(access::parse_secret_place(value));
  if (is_token_property(name)) return check_token_property(name, value);
  if (const auto accepted = make_configuration({{name, value}}); !accepted)
    return config::refused(accepted.error().message);
  return {};
}

config::problems check_property_combination(const settings& kafka) {
  settings plaintext{.properties = kafka.properties};
  std::erase_if(plaintext.properties,
                [](const auto& entry) { return entry.first.starts_with("sasl.") || entry.first.starts_with("ssl."); });
  auto checked = try_client(RD_KAFKA_PRODUCER, event_producer_properties(plaintext));
  if (checked) checked = try_client(RD_KAFKA_CONSUMER, consumer_properties(plaintext, {}));
  if (checked) return {};
  const auto& message = checked.error().message;
  const auto named = std::ranges::find_if(
      kafka.properties, [&](const auto& entry) { return message.find(entry.first) != std::string::npos; });
  return {{error_kind::invalid, "config_value", message, named == kafka.properties.end() ? "" : named->first}};
}

config::problems check_tls_files(const settings& kafka) {
  config::problems problems;
  const auto check = [&problems](const char* key, const settings& files) {
    if (const auto loaded = try_client(RD_KAFKA_PRODUCER, common_properties(files)); !loaded)
      problems.push_back({error_kind::invalid, "config_value", loaded.error().message, key});
  };
  if (!kafka.authority.empty()) check("authority", {.tls = true, .authority = kafka.authority});
  // An encrypted key can be read only with its password, which may be in a vault.
  if (!kafka.certificate.empty() && !kafka.properties.contains("ssl.key.password"))
    check("certificate", {.tls = true, .certificate = kafka.certificate, .key = kafka.key});
  return problems;
}

}  // namespace bv::kafka
