// covers: protocols/*/protocol.cpp actors/shared/*/protocol.cpp
#include "tools/server/node/config/config.hpp"

#include <doctest/doctest.h>

#include <cstdio>
#include <filesystem>
#include <fstream>
#include <set>
#include <sstream>

#include "actors/shop/commerce/rules/shop_rules.hpp"
#include "actors/wallet/rules/wallet_limits.hpp"
#include "protocols/http/settings.hpp"
#include "protocols/rpc/server/settings.hpp"
#include "tests/roots.hpp"
#include "tools/server/node/config/settings.hpp"
#include "tools/server/program/whole_program.hpp"

namespace bv::tools::config_tests {
namespace {

/// The one problem of a config that has exactly one.
bv::error problem_of(std::string_view text, const environment& variables = {}) {
  const auto read = read_config(text, "node.toml", variables, whole_program());
  REQUIRE_FALSE(read.has_value());
  REQUIRE(read.error().size() == 1);
  return read.error().front();
}

node_config config_of(std::string_view text, const environment& variables = {}) {
  const auto read = read_config(text, "node.toml", variables, whole_program());
  if (!read) FAIL(bv::describe(read.error().front()));
  return *read;
}

const bv::http::settings& http_of(const node_config& config) { return config.of<bv::http::settings>(); }
const bv::rpc::settings& rpc_of(const node_config& config) { return config.of<bv::rpc::settings>(); }

bool mentions(const bv::error& problem, std::string_view words) {
  return problem.message.find(words) != std::string::npos;
}

TEST_CASE("config: an empty file is the defaults") {
  const auto config = config_of("");
  CHECK(config.node.id == "node-1");
  CHECK(http_of(config).listen == listen_address{"127.0.0.1", 8080});
  CHECK(rpc_of(config).listen == listen_address{"127.0.0.1", 9200});
  CHECK(config.cluster.listen == listen_address{"127.0.0.1", 9100});
  CHECK(config.cluster.shards == 16);
  CHECK(config.storage.durability == bv::storage::durability::fsync);
  CHECK_FALSE(config.node.sample_data);
}

TEST_CASE("config: each section's keys are read") {
  const auto config = config_of(R"(
[node]
id = "a.b-c_1"
data_dir = "/var/lib/bv"
sample_data = true
threads = 3
[http]
listen = "[::1]:0"
connections_max = 12
body_size_bytes_max = 2048
idle_timeout_ms = 250
cors_origins = ["https://shop.example", "http://localhost:5173"]
[rpc]
listen = "0.0.0.0:1"
enabled = false
insecure = true
[cluster]
listen = "localhost:65535"
seeds = []
shards = 4
replicas = 1
[storage]
durability = "os"
[runtime]
remember_for_hours = 48
live_entities_per_shard_max = 7
live_entities_bytes_max = 8_589_934_592
[auth]
mode = "dev"
[log]
level = "debug"
format = "json"
)");
  CHECK(config.node.id == "a.b-c_1");
  CHECK(config.node.data_dir == "/var/lib/bv");
  CHECK(config.node.sample_data);
  CHECK(config.node.threads == 3);
  CHECK(http_of(config).listen == listen_address{"::1", 0});
  CHECK(to_text(http_of(config).listen) == "[::1]:0");
  CHECK(http_of(config).bounds.connections_max == 12);
  CHECK(http_of(config).bounds.body_size_bytes_max == 2048);
  CHECK(http_of(config).bounds.idle_timeout == std::chrono::milliseconds{250});
  CHECK(http_of(config).cors_origins == std::vector<std::string>{"https://shop.example", "http://localhost:5173"});
  CHECK(rpc_of(config).listen == listen_address{"0.0.0.0", 1});
  CHECK_FALSE(rpc_of(config).enabled);
  CHECK(rpc_of(config).insecure);
  CHECK(config.cluster.listen == listen_address{"localhost", 65535});
  CHECK(config.cluster.shards == 4);
  CHECK(config.storage.durability == bv::storage::durability::os);
  CHECK(config.runtime.remember_for == std::chrono::hours{48});
  CHECK(config.runtime.live_entities_per_shard_max == 7);
  CHECK(config.runtime.live_entities_bytes_max == std::size_t{8} << 30);
  CHECK(config.log.level == log_level::debug);
  CHECK(config.log.format == log_format::json);
}

TEST_CASE("config: an unknown key is refused at its line, with the nearest valid one") {
  const auto problem = problem_of("[http]\n\nlistn = \"127.0.0.1:1\"\n");
  CHECK(problem.code == "config_unknown_key");
  CHECK(problem.context == "node.toml:3");
  CHECK(mentions(problem, "[http] has no key \"listn\""));
  CHECK(mentions(problem, "did you mean \"listen\"?"));
}

TEST_CASE("config: a key of another section is sent there") {
  CHECK(mentions(problem_of("[node]\ndurability = \"os\"\n"), "it belongs to [storage]"));
}

TEST_CASE("config: a key like none lists what there is") {
  CHECK(mentions(problem_of("[log]\nsomething = 1\n"), "its keys are level, format"));
}

TEST_CASE("config: an unknown section is refused at its line") {
  const auto problem = problem_of("[node]\nid = \"a\"\n[htpp]\nlisten = \"127.0.0.1:1\"\n");
  CHECK(problem.code == "config_unknown_section");
  CHECK(problem.context == "node.toml:3");
  CHECK(mentions(problem, "did you mean [http]?"));
}

TEST_CASE("config: a section given as a value is refused") {
  const auto problem = problem_of("http = 3\n");
  CHECK(problem.code == "config_type");
  CHECK(problem.context == "node.toml:1");
}

TEST_CASE("config: a value of the wrong type says which type is right") {
  const auto problem = problem_of("[cluster]\nshards = \"16\"\n");
  CHECK(problem.code == "config_type");
  CHECK(problem.context == "node.toml:2");
  CHECK(mentions(problem, "[cluster] shards must be an integer: 1 to 1024"));
  CHECK(problem_of("[http]\ncors_origins = [1]\n").code == "config_type");
  CHECK(problem_of("[http]\nlisten = 8080\n").code == "config_type");
  CHECK(problem_of("[node]\nsample_data = 1\n").code == "config_type");
  CHECK(problem_of("[node]\nthreads = 1.5\n").code == "config_type");
}

TEST_CASE("config: a value out of bounds is refused with the bounds") {
  for (const char* text : {"[cluster]\nshards = 0\n", "[cluster]\nshards = 1025\n", "[cluster]\nshards = -1\n"}) {
    const auto problem = problem_of(text);
    CHECK(problem.code == "config_value");
    CHECK(problem.context == "node.toml:2");
    CHECK(mentions(problem, "1 to 1024"));
  }
  CHECK(problem_of("[runtime]\nremember_for_hours = 23\n").code == "config_value");
}

TEST_CASE("config: access is not switched on by halves") {
  const std::string checked = "[auth]\nmode = \"jwt\"\n[access]\nkey_file = \"k\"\n",
                    with_url = checked + "url = \"https://a.example\"\n";
  CHECK(mentions(problem_of(checked), "needs url"));
  CHECK(mentions(problem_of("[auth]\nmode = \"jwt\"\n[access]\nprovider = false\n"), "needs key_file"));
  CHECK(mentions(problem_of("[access]\nurl = \"https://a.example\"\n"), "callers would not be authenticated"));
  CHECK(mentions(problem_of(with_url + "issuers = [\"corp https://b.example\"]\n"), "needs audience="));
  CHECK(mentions(problem_of(with_url + "issuers = [\"corp https://b.example audience=a tenant=acme\"]\n"),
                 "does not include acme"));
  CHECK(mentions(
      problem_of(
          with_url +
          "issuers = [\"b https://b.example audience=a prefix=\", \"c https://c.example audience=a prefix=\"]\n"),
      "distinct URLs and prefixes"));
  CHECK(mentions(problem_of(with_url + "certificates = [\"billing role=staff\"]\n"), "client_authority"));
  CHECK(mentions(problem_of(with_url + "[retention]\nkeep = [\"bv_audit 90d\"]\n"), "forever"));
}

TEST_CASE("config: what this version cannot do is refused, not ignored") {
  CHECK(mentions(problem_of("[cluster]\nreplicas = 3\n"), "without seeds"));
  CHECK(mentions(problem_of("[cluster]\nseeds = [\"127.0.0.1:9101\"]\n"), "certificate"));
  CHECK(mentions(problem_of("[cluster]\nseeds = [\"9101\"]\ninsecure = true\n"), "HOST:PORT"));
  CHECK(mentions(problem_of("[cluster]\nseeds = [\"a:1\", \"a:1\"]\ninsecure = true\n"), "twice"));
  CHECK(mentions(problem_of("[cluster]\nseeds = [\"a:1\"]\ninsecure = true\nreplicas = 3\n"), "1 seeds"));
  CHECK(mentions(problem_of("[cluster]\nseeds = [\"a:1\"]\ninsecure = true\nkey = \"a.key\"\n"), "contradict"));
  CHECK(mentions(problem_of("[rpc]\nkey = \"a.key\"\n"), "must be set together"));
  CHECK(mentions(problem_of("[rpc]\ninsecure = true\nkey = \"a.key\"\ncertificate = \"a.crt\"\n"), "contradict"));
}

TEST_CASE("config: lines may end as old Macs wrote them, and are counted") {
  CHECK(config_of("# ours\r[node]\rid = \"a\"\r").node.id == "a");
  CHECK(problem_of("[node]\r\rid = \"a b\"\r").context == problem_of("[node]\n\nid = \"a b\"\n").context);
}

TEST_CASE("config: how long events are kept, by type") {
  const auto config = config_of("[retention]\nkeep = [\"cart 90d\", \"reading 36h\"]\nway_back = \"15m\"\n");
  REQUIRE(config.retention.rules.size() == 2);
  CHECK(config.retention.rules[0] == bv::runtime::retention_rule{"cart", std::chrono::days{90}});
  CHECK(config.retention.rules[1].keep == std::chrono::hours{36});
  CHECK(config.retention.way_back == std::chrono::minutes{15});
  for (const char* keep :
       {"cart", "cart 90", "cart 0d", "cart -1d", "cart 90 d", " 90d", "cart 99999999999999999999d", "cart 40000d"})
    CHECK(problem_of("[retention]\nkeep = [\"" + std::string(keep) + "\"]\n").code == "config_value");
  CHECK(mentions(problem_of("[retention]\nkeep = [\"cart 90d\", \"cart 80d\"]\n"), "twice"));
  CHECK(mentions(problem_of("[retention]\nkeep = [\"account 90d\"]\n"), "ledger verification needs them"));
}

TEST_CASE("config: values that are not of their form are refused") {
  for (const char* address : {"8080", ":8080", "127.0.0.1:", "127.0.0.1:65536", "127.0.0.1:80x", "::1:80", "[]:1"})
    CHECK(problem_of("[http]\nlisten = \"" + std::string(address) + "\"\n").code == "config_value");
  for (const char* id : {"", "a b", "ä"})
    CHECK(problem_of("[node]\nid = \"" + std::string(id) + "\"\n").code == "config_value");
  for (const char* origin : {"shop.example", "https://shop.example/path", "ftp://shop.example"})
    CHECK(problem_of("[http]\ncors_origins = [\"" + std::string(origin) + "\"]\n").code == "config_value");
  CHECK(problem_of("[storage]\ndurability = \"fast\"\n").code == "config_value");
  CHECK(problem_of("[auth]\nmode = \"none\"\n").code == "config_value");
  CHECK(problem_of("[node]\ndata_dir = \"\"\n").code == "config_value");
}

TEST_CASE("config: what a shell would have taken away or expanded is refused, wherever it stands") {
  for (const char* const folder : {"~/bv", "~", "$HOME/bv", "'/srv/bv'", "/srv/bv ", "/srv/bv\\r", "/srv/\\tbv"}) {
    CAPTURE(folder);
    CHECK(problem_of("[node]\ndata_dir = \"" + std::string(folder) + "\"\n").code == "config_value");
  }
  CHECK(config_of("[node]\ndata_dir = \"./~/bv\"\n").node.data_dir == "./~/bv");
  CHECK(mentions(problem_of("[rpc]\ncertificate = \"~/a.crt\"\n"), "not expanded"));
  CHECK(mentions(problem_of("", {{"BV_NODE_DATA_DIR", "\"/srv/bv\""}}), "quotes"));
  CHECK(mentions(problem_of("", {{"BV_NODE_DATA_DIR", "/srv/bv\r"}}), "\"/srv/bv\\r\" ends with a carriage return"));
  CHECK(mentions(problem_of("", {{"BV_LOG_LEVEL", "info\r"}}), "\"info\\r\" ends with a carriage return"));
  CHECK(mentions(problem_of("", {{"BV_CLUSTER_SHARDS", "3\r"}}), "carriage return"));
  CHECK(mentions(problem_of("", {{"BV_HTTP_CORS_ORIGINS", "https://a,https://b\r"}}), "carriage return"));
  CHECK(mentions(problem_of("", {{"BV_HTTP_CORS_ORIGINS", "'https://a'"}}), "quotes"));
}

TEST_CASE("config: the members of a list may have spaces around them, an address none within") {
  const auto config =
      config_of("[cluster]\ninsecure = true\n", {{"BV_CLUSTER_SEEDS", "127.0.0.1:9101, 127.0.0.1:9102 "}});
  CHECK(config.cluster.seeds == std::vector<std::string>{"127.0.0.1:9101", "127.0.0.1:9102"});
  for (const char* const address : {" 127.0.0.1:8080", "my host:8080"})
    CHECK(problem_of("[http]\nlisten = \"" + std::string(address) + "\"\n").code == "config_value");
  CHECK(mentions(problem_of("[http]\nlisten = \"http://127.0.0.1:8080\"\n"), "omit the scheme"));
  CHECK(mentions(problem_of("[http]\nlisten = \"127.0.0.1\"\n"), "the port is missing"));
}

TEST_CASE("config: origins are kept as browsers write them") {
  const auto config = config_of(R"([http]
cors_origins = ["https://Big.example", "https://shop.example:443", "http://shop.example:80", "http://[::1]:5173", "https://shop.example:80"])");
  CHECK(http_of(config).cors_origins == std::vector<std::string>{"https://big.example", "https://shop.example",
                                                                 "http://shop.example", "http://[::1]:5173",
                                                                 "https://shop.example:80"});
  CHECK(mentions(problem_of("[http]\ncors_origins = [\"https://*.shop.example\"]\n"), "list each origin"));
  for (const char* const origin : {"https://", "https://a b", "https://shop.example:x", "https://küche.example"})
    CHECK(problem_of("[http]\ncors_origins = [\"" + std::string(origin) + "\"]\n").code == "config_value");
}

TEST_CASE("config: limits of wallets and of the shop become settings of the domains") {
  const auto config = config_of(R"([limits]
per_transfer = ["100.00 USD", "20000 JPY"]
approval_above = ["0 USD"]
[shop]
order_minimum = ["20000.00 USD"]
order_maximum = ["50000.00 USD"]
item_quantity_max = 12
[auth]
operators = ["boss"]
)");
  CHECK(config.auth.operators == std::vector<std::string>{"boss"});
  const auto rows = domain_settings(config, whole_program());
  REQUIRE(rows);
  CHECK(rows->size() == 6);
  bv::payments::limits::rules dollars;
  REQUIRE(decode(rows->at("wallet-limits/USD"), dollars));
  CHECK(dollars.per_transfer == 100'00);
  CHECK(dollars.approval_above == 0);
  bv::commerce::shop_rules shop;
  REQUIRE(decode(rows->at("shop"), shop));
  CHECK(shop.item_quantity_max == 12);
  CHECK(config_of("", {{"BV_LIMITS_PER_DAY", "5 USD, 500 JPY"}}).of<bv::payments::wallet_limits>().per_day.size() == 2);
}

TEST_CASE("config: amounts that are none, or don't go together, are refused") {
  CHECK(problem_of("[limits]\nper_day = [\"100\"]\n").context == "node.toml:2");
  CHECK(mentions(problem_of("[limits]\nper_day = [\"100.00 usd\"]\n"), "it is written USD"));
  CHECK(mentions(problem_of("[limits]\nper_day = [\"1.5 JPY\"]\n"), "0 decimals"));
  CHECK(mentions(problem_of("[limits]\nper_day = [\"1 USD\", \"2 USD\"]\n"), "[limits]: there are two amounts in USD"));
  CHECK(mentions(problem_of("[shop]\norder_maximum = [\"1.00 USD\"]\n"),
                 "[shop]: the minimum order total 10.00 USD exceeds the maximum 1.00 USD"));
}

TEST_CASE("config: a port is given once") {
  CHECK(mentions(problem_of("[http]\nlisten = \"127.0.0.1:9200\""), "[http] and [rpc] listen on the same port"));
  CHECK(mentions(problem_of("[http]\nlisten = \"0.0.0.0:80\"\n[rpc]\nlisten = \"localhost:80\""),
                 "0.0.0.0:80 and localhost:80"));
  const std::string cluster = "[cluster]\nlisten = \"127.0.0.1:8080\"\ninsecure = true\n";
  CHECK(mentions(problem_of(cluster + "seeds = [\"127.0.0.1:8080\"]"), "[http] and [cluster]"));
  // What is not used takes no port, nor does another address, nor a free one.
  for (const auto& fine : {cluster, std::string("[http]\nlisten = \"127.0.0.1:9200\"\n[rpc]\nenabled = false"),
                           std::string("[http]\nlisten = \"127.0.0.1:1\"\n[rpc]\nlisten = \"127.0.0.2:1\""),
                           std::string("[http]\nlisten = \"127.0.0.1:0\"\n[rpc]\nlisten = \"127.0.0.1:0\"")})
    CHECK(read_config(fine, "node.toml", {}, whole_program()).has_value());
}

TEST_CASE("config: a syntax error names its line") {
  const auto problem = problem_of("[node]\nid = \"a\nthreads = 1\n");
  CHECK(problem.code == "config_syntax");
  CHECK(problem.context == "node.toml:2");
  CHECK(mentions(problem_of("\xff\xfe[\x01"), "UTF-16"));
}

TEST_CASE("config: all problems are told at once, in the order of the lines") {
  const auto read =
      read_config("[node]\nthreads = -1\nid = 3\n[htp]\n[log]\nlevel = \"loud\"\n", "node.toml", {}, whole_program());
  REQUIRE_FALSE(read.has_value());
  std::vector<std::string> places;
  for (const auto& problem : read.error()) places.push_back(problem.context);
  CHECK(places == std::vector<std::string>{"node.toml:2", "node.toml:3", "node.toml:4", "node.toml:6"});
}

TEST_CASE("config: the environment goes before the file") {
  const auto config = config_of("[http]\nlisten = \"127.0.0.1:1\"\n[node]\nsample_data = true\n",
                                {{"PATH", "/bin"},
                                 {"BV_HTTP_LISTEN", "127.0.0.1:2"},
                                 {"BV_NODE_SAMPLE_DATA", "false"},
                                 {"BV_CLUSTER_SHARDS", "3"},
                                 {"BV_HTTP_CORS_ORIGINS", "http://a,http://b"}});
  CHECK(http_of(config).listen.port == 2);
  CHECK_FALSE(config.node.sample_data);
  CHECK(config.cluster.shards == 3);
  CHECK(http_of(config).cors_origins == std::vector<std::string>{"http://a", "http://b"});
}

TEST_CASE("config: a wrong environment variable is refused by its name") {
  CHECK(problem_of("", {{"BV_HTTP_LISTN", "x"}}).context == "BV_HTTP_LISTN");
  CHECK(problem_of("", {{"BV_CLUSTER_SHARDS", "many"}}).code == "config_type");
  CHECK(problem_of("", {{"BV_CLUSTER_SHARDS", "0"}}).code == "config_value");
  CHECK(problem_of("", {{"BV_NODE_SAMPLE_DATA", "yes"}}).code == "config_type");
  CHECK(read_config("", "node.toml", {{"BV_SOMETHING", "else"}}, whole_program()).has_value());
}

TEST_CASE("config: a file is read, and one that is not there says so") {
  const auto path = std::filesystem::temp_directory_path() / ("bv-config-test-" + std::to_string(getpid()) + ".toml");
  std::ofstream(path) << "[cluster]\nshards = 5\n";
  const auto read = load_config(path.string(), {}, whole_program());
  REQUIRE(read.has_value());
  CHECK(read->cluster.shards == 5);
  CHECK(read->file == path.string());
  std::ofstream{path};
  CHECK(load_config(path.string(), {}, whole_program()).has_value());
  std::filesystem::remove(path);
  CHECK_FALSE(load_config(path.parent_path().string(), {}, whole_program()).has_value());
  const auto missing = load_config(path.string(), {}, whole_program());
  REQUIRE_FALSE(missing.has_value());
  CHECK(missing.error().front().code == "config_unreadable");
  CHECK(missing.error().front().context == path.string());
}

TEST_CASE("config: the embedded default is valid and brings sample data") {
  const auto config = config_of(embedded_config);
  CHECK(config.node.sample_data);
  CHECK(http_of(config).listen == listen_address{"127.0.0.1", 8080});
}

TEST_CASE("config: every setting has a name and an environment variable of its own") {
  std::set<std::string> names;
  for (const auto& table : tables_of(whole_program()))
    for (const auto& key : table.keys) {
      CHECK_FALSE(key.accepts.empty());
      CHECK(names.insert(environment_name(table.name, key.name)).second);
    }
  CHECK(names.contains("BV_HTTP_LISTEN"));
}

TEST_CASE("config: what is wrong with two keys together is told at the line of the one that it names") {
  const auto problem = problem_of("[cluster]\nshards = 4\nreplicas = 3\n");
  CHECK(problem.context == "node.toml:3");
  CHECK(mentions(problem, "[cluster] replicas: it must be 1 on a node without seeds"));
  CHECK(problem_of("[rpc]\nkey = \"a.key\"\n").context == "node.toml");
}

/// Of the operators; a protocol may have its keys in its own folder.
TEST_CASE("config: the reference describes every setting") {
  const auto text_of = [](const std::string& file) {
    std::ostringstream text;
    text << std::ifstream(std::string(bv::test::source_root()) + "/" + file).rdbuf();
    return text.str();
  };
  const auto guide = text_of("docs/reference/config.md");
  for (const auto& table : tables_of(whole_program())) {
    const auto own = text_of("protocols/" + table.name + "/README.md");
    for (const auto& key : table.keys) {
      const auto row = "| `[" + table.name + "] " + key.name + "` |";
      CAPTURE(row);
      CHECK((guide.find(row) != guide.npos || own.find(row) != own.npos));
    }
  }
}

}  // namespace
}  // namespace bv::tools::config_tests
