// covers: protocols/kafka/settings.cpp protocols/kafka/properties.cpp
#include <doctest/doctest.h>

#include "protocols/kafka/properties.hpp"
#include "tools/server/node/config/config.hpp"
#include "tools/server/program/whole_program.hpp"

namespace bv::tools {
namespace {

auto read_kafka(const std::string& text) {
  return read_config("[kafka]\nbrokers = ['127.0.0.1:1']\n" + text, "node.toml", {}, whole_program());
}

/// The text starts at line 3.
void check_kafka_problem(const std::string& text, int line) {
  CAPTURE(text);
  const auto config = read_kafka(text);
  REQUIRE_FALSE(config.has_value());
  REQUIRE(config.error().size() == 1);
  CHECK(config.error().front().context == "node.toml:" + std::to_string(line));
  CHECK(config.error().front().message.find("hunter2") == std::string::npos);
}

TEST_CASE("config: Kafka properties have any kind of value, and dots with or without quotes") {
  const auto config = read_kafka(
      "tls = true\nsasl = 'plain'\nusername = 'a'\npassword = 'env:P'\n"
      "[kafka.properties]\nlinger.ms = 20\n'client.id' = 'shop'\n'allow.auto.create.topics' = true\n");
  const auto properties = kafka::event_producer_properties(config.value().of<kafka::settings>());
  CHECK(properties.at("linger.ms") == "20");
  CHECK(properties.at("client.id") == "shop");
  CHECK(properties.at("allow.auto.create.topics") == "true");
  CHECK(properties.at("security.protocol") == "sasl_ssl");
  CHECK(properties.at("sasl.mechanisms") == "PLAIN");
}

TEST_CASE("config: a Kafka property that is unknown, invalid, secret or unsafe is reported at its line") {
  for (const std::string line :
       {"lingr.ms = 1", "linger.ms = 'soon'", "linger.ms = 0.5", "debug = ['msg']", "acks = 1", "'topic.acks' = 1",
        "'request.required.acks' = 0", "'enable.idempotence' = false", "'enable.auto.commit' = true",
        "'delivery.timeout.ms' = 1000", "partitioner = 'random'", "'metadata.broker.list' = '127.0.0.1:2'",
        "'test.mock.num.brokers' = 1", "'partition.assignment.strategy' = 'cooperative-sticky'", "'max.in.flight' = 6",
        "'max.poll.interval.ms' = 1000", "'sasl.password' = 'hunter2'", "'ssl.key.password' = 'hunter2'",
        "'ssl.key.password' = 'vault:a/b#c'"})
    check_kafka_problem("[kafka.properties]\n" + line, 4);
}

TEST_CASE("config: mistakes in Kafka's connection and connectors are reported at their lines") {
  for (const std::string line : {"password = 'hunter2'", "password = 'env:P'", "sasl = 'plain'", "authority = 'a.pem'",
                                 "compression = 'zip'", "[kafka.outgoing]", "[kafka.out.Orders]"})
    check_kafka_problem(line, 3);
  check_kafka_problem("[kafka.out.a]\nevents = ['cart']", 3);
  const std::string incoming = "[kafka.in.a]\nprincipal = 'p'\nscopes = ['cart:manage']\ngroup = 'g'\ntopics = ['t']\n";
  check_kafka_problem(incoming, 3);
  check_kafka_problem(incoming + "dead_letter_topic = 't'", 8);
  check_kafka_problem(incoming + "dead_letter_topic = 'd'\n[kafka.out.a]\nevents = ['cart']\ntopic = 'e'", 3);
}

TEST_CASE("config: Kafka's OAuth login needs a token endpoint that is safe to send a secret to") {
  const std::string client =
      "[kafka.properties]\nsasl.oauthbearer.client.id = 'shop'\nsasl.oauthbearer.client.secret = 'env:S'\n";
  const std::string oauth = "sasl = 'oauthbearer'\n", endpoint = "sasl.oauthbearer.token.endpoint.url = ";
  const auto complete = oauth + client + endpoint + "'https://login.invalid/token'\n";
  CHECK(read_kafka(complete + "sasl.oauthbearer.method = 'oidc'\nsasl.oauthbearer.extensions = 'a=1,b=2'").has_value());
  CHECK(read_kafka(oauth + "[kafka.properties]\nenable.sasl.oauthbearer.unsecure.jwt = true").has_value());
  check_kafka_problem(oauth, 3);
  check_kafka_problem(oauth + client, 3);
  check_kafka_problem(complete + "enable.sasl.oauthbearer.unsecure.jwt = true", 3);
  check_kafka_problem(complete + "sasl.oauthbearer.extensions = 'a=1,auth=2'", 8);
  check_kafka_problem("[kafka.properties]\nsasl.oauthbearer.scope = 'kafka'", 4);
  CHECK_FALSE(read_kafka(oauth + client + endpoint + "'http://login.invalid/token'").has_value());
}

TEST_CASE("config: Kafka has no default broker, and plaintext to another machine must be allowed") {
  const auto accepts = [](std::string_view text) {
    return read_config(text, "node.toml", {}, whole_program()).has_value();
  };
  CHECK_FALSE(accepts("[kafka.out.a]\nevents = ['cart']\ntopic = 't'"));
  CHECK_FALSE(accepts("[kafka]\nbrokers = ['localhost']"));
  CHECK_FALSE(accepts("[kafka]\nbrokers = ['kafka.invalid:9092']"));
  CHECK(accepts("[kafka]\nbrokers = ['kafka.invalid:9092']\ninsecure = true"));
  CHECK(accepts("[kafka]\nbrokers = ['localhost:9092', '[::1]:9092']"));
}

TEST_CASE("config: Kafka's TLS files are loaded by the check") {
  const auto problems = kafka::check_tls_files({.authority = "missing.pem", .certificate = "a.pem", .key = "a.key"});
  REQUIRE(problems.size() == 2);
  CHECK(problems[0].context == "authority");
  CHECK(problems[1].context == "certificate");
}

}  // namespace
}  // namespace bv::tools
