// covers: tools/server/node/config/setting_rules.cpp tools/server/node/config/spelling.cpp
#include "tools/server/node/config/ignored_settings.hpp"

#include <doctest/doctest.h>

#include <filesystem>

#include "base/text/split.hpp"
#include "base/text/text_file.hpp"
#include "tests/roots.hpp"
#include "tools/server/node/config/setting_rules.hpp"
#include "tools/server/node/config/settings.hpp"
#include "tools/server/program/whole_program.hpp"

namespace bv::tools::ignored_settings_tests {

node_config parsed(const std::string& text, const environment& variables = {}) {
  const auto read = read_config(text, "node.toml", variables, whole_program());
  if (!read) FAIL(to_text(read.error()));
  return *read;
}

std::string warnings_of(const std::string& text, const environment& variables = {}) {
  return join(parsed(text, variables).warnings, "\n");
}

const std::string logins = "auth.mode = 'jwt'\n[access]\nurl = 'https://a.example'\nkey_file = 'k'\n";
const std::string broker = "[amqp]\nbrokers = ['a:1']\nusername = 'u'\npassword = 'env:P'\ntls = true\n";
const std::string outgoing = "[amqp.out.x]\nevents = ['cart']\nexchange = 'e'\n";

TEST_CASE("ignored settings: each rule reports a key with its place and reason") {
  const std::pair<std::string, std::string> cases[] = {
      {"[rpc] listen", "rpc = {enabled = false, listen = 'a:1'}"},
      {"[grpc] enabled", "http.enabled = false\ngrpc.enabled = true"},
      {"[node] stop_delay_ms", "http.enabled = false\nnode.stop_delay_ms = 1"},
      {"[node] sample_data", "node = {apps = ['chat'], sample_data = true}"},
      {"[http] hsts_s", "http.hsts_s = 1"},
      {"[tls] key", "http.enabled = false\nrpc.insecure = true\ntls = {certificate = 'c', key = 'k'}"},
      {"[runtime] remember_for_hours", "runtime = {remember_for_hours = 48, remember_for_s = 5}"},
      {"[ingestion] profiles", "ingestion.profiles = ['tasmota']"},
      {"[cluster] listen", "cluster.listen = 'a:1'"},
      {"[node] zone", "node.zone = 'west'"},
      {"[region] writes", "region.writes = 'reject'"},
      {"[rates] roles", "rates.roles = ['staff 1']"},
      {"[door] exempt_roles", "door.exempt_roles = ['staff']"},
      {"[access] guests", "access.guests = false"},
      {"[tls] client_authority", "tls = {certificate = 'c', key = 'k', client_authority = 'a'}"},
      {"[access] session_days", logins + "provider = false\nsession_days = 1"},
      {"[access] sign_up",
       logins + "local_login = false\nsign_up = false\n[sso.x]\nissuer = 'https://id.example'\nclient_id = 'c'"},
      {"[access] issuer_refetch_s", logins + "issuer_refetch_s = 1"},
      {"[access] authority", logins + "authority = 'a'"},
      {"[vault] refresh_s", "vault.refresh_s = 1"},
      {"[mail] user", "mail.user = 'u'"},
      {"[mail] password", "mail = {smtp = 'smtp://a:1', password = 'env:P'}"},
      {"[mail] folder", "mail = {smtp = 'smtp://a:1', folder = 'f'}"},
      {"[outbound] no_proxy", "outbound.no_proxy = ['a']"},
      {"[services.x] authority", "services.x = {url = 'http://localhost', authority = 'a'}"},
      {"[services.x] insecure", "services.x = {url = 'https://a.example', insecure = true}"},
      {"[remote] connections", "remote.connections = 1"},
      {"[remote] contracts", "remote = {aggregates = ['a.capnp unix:a'], contracts = ['b.capnp']}"},
      {"[payments] seed", "payments.seed = 1\nstripe = {enabled = true, key = 'env:K', webhook_secret = 'env:W'}"},
      {"[tracing] otlp_endpoint", "tracing = {enabled = false, otlp_endpoint = 'http://a'}"},
      {"[tracing] interval_ms", "tracing = {enabled = true, interval_ms = 1}"},
      {"[tracing] otlp_headers", "tracing = {zipkin_endpoint = 'http://a', otlp_headers = 'env:H'}"},
      {"[tracing] zipkin_headers", "tracing = {otlp_endpoint = 'http://a', zipkin_headers = 'env:H'}"},
      {"[backup] keep", "backup.keep = 1"},
      {"[backup] zone", "backup.zone = 'Europe/Rome'"},
      {"[backup] interval_ms", "backup = {url = 's3://bucket', interval_ms = 1000}"},
      {"[backup] region", "backup = {url = '/mnt/backups', region = 'eu-west-1'}"},
      {"[backup] keep_days", "backup = {url = 's3://bucket', keep = 0, keep_days = 1}"},
      {"[backup] authority", "backup = {endpoint = 'http://localhost', authority = 'a'}"},
      {"[backup] insecure", "backup = {endpoint = 'https://a.example', insecure = true}"},
      {"[amqp] brokers", broker},
      {"[amqp] insecure", broker + "insecure = true\n" + outgoing},
      {"[amqp.out.x] source", broker + outgoing + "source = '/a'"},
      {"[amqp.in.y] single_active_consumer",
       broker +
           "in.y = {queue = 'q', principal = 'p', scopes = ['s'], declare = false, single_active_consumer = false}"},
      {"[http] threads", "http.threads = 65"},
      {"[tracing] batch_spans_max", "tracing = {otlp_endpoint = 'http://a', batch_spans_max = 9, queue_spans_max = 8}"},
      {"[mqtt] queue_bytes_max", "mqtt = {enabled = true, queue_bytes_max = 2000, all_queues_bytes_max = 1999}"},
      {"[door] caller_percent", "door.caller_percent = 91"},
      {"[door] wire_percent", "door.wire_percent = 91"},
      {"[telemetry] way_back", "telemetry.way_back = '25h'"},
  };
  const auto rules = effect_rules();
  REQUIRE(std::size(cases) == rules.size());
  for (std::size_t i = 0; i < rules.size(); ++i) {
    const auto& [name, text] = cases[i];
    const auto config = parsed(text);
    auto expected = config.given.at(name).place;
    expected.append(": ")
        .append(name)
        .append(" ")
        .append(rules[i].outcome)
        .append(", because ")
        .append(rules[i].reason);
    CHECK_MESSAGE(std::ranges::count(config.warnings, expected) == 1, expected);
  }
}

TEST_CASE("ignored settings: defaults and repeated values cause no warning") {
  CHECK(warnings_of("mqtt = {enabled = false, listen = '127.0.0.1:1883'}").empty());
  CHECK(warnings_of("http.enabled = false\ngrpc.enabled = false").empty());
  CHECK(warnings_of("retention.way_back = '48h'", {{"BV_RETENTION_WAY_BACK", "2d"}}).empty());
  const environment overrides{{"BV_NODE_APPS", ""}, {"BV_LOG_LEVEL", "debug"}};
  CHECK(load_config("", overrides, whole_program()).value().warnings.empty());
}

TEST_CASE("ignored settings: empty and overriding variables are named") {
  CHECK(warnings_of("", {{"BV_TLS_CERTIFICATE", ""}}).starts_with("BV_TLS_CERTIFICATE: the variable is empty"));
  CHECK(warnings_of("lua.files = ['a']", {{"BV_LUA_FILES", ""}})
            .starts_with("node.toml:1: [lua] files has no effect, because the empty variable BV_LUA_FILES overrides"));
  CHECK(warnings_of("tracing.enabled = true", {{"OTEL_SDK_DISABLED", "true"}})
            .starts_with("node.toml:1: [tracing] enabled has no effect, because an OTEL_* variable"));
}

TEST_CASE("ignored settings: a variable that resembles a setting gets a suggestion") {
  const environment cases{{"BV_HTPP_LISTEN", "BV_HTTP_LISTEN?"}, {"BV_DATA_DIR", "BV_NODE_DATA_DIR?"},
                          {"BV_LOGGING_LEVEL", "BV_LOG_LEVEL?"}, {"BV_LOG", "BV_LOG_LEVEL or BV_LOG_FORMAT?"},
                          {"BV_PORT", "BV_HTTP_LISTEN?"},        {"BV_CONFIG", "--config"}};
  for (const auto& [name, advice] : cases) CHECK(warnings_of("", {{name, "1"}}).ends_with(advice));
  CHECK(warnings_of("", {{"BV_BINARY", "bv"}, {"BV_URL", "u"}, {"BV_API_KEY", "k"}, {"BV_BENCH_AMQP_PASSWORD", "p"}})
            .empty());
  CHECK(warnings_of("services.x.url = 'https://a'",
                    {{"BV_WEBHOOK_SECRET", "t"}, {"BV_SERVICES_X_TOKEN", "env:BV_WEBHOOK_SECRET"}})
            .empty());
}

TEST_CASE("ignored settings: a misspelled section is reported for every table") {
  environment variables;
  for (const auto& table : tables_of(whole_program()))
    if (!table.keys.empty()) variables.emplace_back(environment_name("x" + table.name, table.keys[0].name), "1");
  CHECK(parsed("", variables).warnings.size() == variables.size());
}

TEST_CASE("ignored settings: a variable for a table that is not in the file is an error") {
  const auto read = read_config("", "node.toml", {{"BV_SERVICES_ERP_URL", "https://a"}}, whole_program());
  REQUIRE_FALSE(read);
  CHECK(read.error().front().message.ends_with("declare it in the file)"));
}

TEST_CASE("ignored settings: start applies to a new connector, but not to an existing one") {
  const auto next = parsed(broker + outgoing + "start = 'beginning'");
  CHECK(compare_configs(parsed(broker), next, whole_program()).ignored.empty());
  CHECK(compare_configs(next, parsed(broker), whole_program()).ignored.empty());
  CHECK(compare_configs(parsed(broker + outgoing), next, whole_program()).ignored.size() == 1);
}

TEST_CASE("ignored settings: the examples, the template and the Helm chart have none") {
  const std::filesystem::path root(test::source_root());
  const auto text_of = [](const std::filesystem::path& path) {
    return read_text_file(path.string(), 1U << 20U).value();
  };
  for (const std::string folder : {"deploy", "docs/examples", "tools/cli/new"})
    for (const auto& entry : std::filesystem::recursive_directory_iterator(root / folder))
      if (folder == "deploy" ? entry.path().extension() == ".toml" : entry.path().filename() == "node.toml")
        CHECK_MESSAGE(warnings_of(text_of(entry.path())).empty(), entry.path().string());

  const auto chart = text_of(root / "deploy/helm/example.yaml");
  const auto begin = chart.find('\n', chart.find("node.toml: |"));
  const environment pod{{"BV_NODE_ID", "bv-0"},
                        {"BV_CLUSTER_LISTEN", "bv-0:9100"},
                        {"BV_CLUSTER_BIND", "127.0.0.1"},
                        {"BV_CLUSTER_CERTIFICATE", "c"},
                        {"BV_CLUSTER_KEY", "k"}};
  CHECK(warnings_of(chart.substr(begin, chart.find("\n---", begin) - begin), pod).empty());
}

}  // namespace bv::tools::ignored_settings_tests
