#include "tools/server/node/operations/reload_operation.hpp"

#include <doctest/doctest.h>

#include <boost/json.hpp>
#include <fstream>

#include "protocols/http/settings.hpp"
#include "tests/storage/worlds.hpp"
#include "tools/server/node/config/settings.hpp"
#include "tools/server/program/whole_program.hpp"

namespace node_tests {

using namespace bv;
using namespace bv::tools;
namespace json = boost::json;

namespace {

/// A node that runs on a file, without the node.
struct node_on_file {
  explicit node_on_file(const std::string& text) {
    write(text);
    auto read = load_config(file, {}, whole_program());
    REQUIRE(read);
    running = std::move(*read);
    reload = make_reload_operation(reading);
  }
  void write(const std::string& text) const { std::ofstream(file) << text; }
  result<json::object> run(const json::object& arguments = {}) {
    return reload->run(arguments, {{}, [](const json::object&) {}});
  }
  /// What the node took up, and what waits for its restart.
  std::string run_and_tell() {
    const auto said = run();
    REQUIRE(said);
    return json::serialize(said->at("taken_up")) + " " + json::serialize(said->at("after_restart"));
  }

  storage::scratch_folder folder;
  const std::string file = folder.path + "/node.toml";
  node_config running;
  const std::unique_ptr<std::FILE, int (*)(std::FILE*)> log_file{std::tmpfile(), std::fclose};
  logger log{log_level::info, log_format::text, log_file.get()};
  config_reload reading{whole_program(), running, log,
                        [this](const node_config& read_again) { take_up(running, read_again, whole_program()); }};
  std::unique_ptr<admin::operation> reload;
};

}  // namespace

TEST_CASE("reload: says what was taken up, and what waits for a restart") {
  node_on_file f("[node]\nthreads = 2\n[http]\nidle_timeout_ms = 1000\n");
  CHECK(f.run_and_tell() == "[] []");
  f.write("[node]\nthreads = 3\n[http]\nidle_timeout_ms = 2000\n[log]\nlevel = \"debug\"\n");
  CHECK(f.run_and_tell() == R"(["[http] idle_timeout_ms","[log] level"] ["[node] threads"])");
  CHECK(f.running.of<http::settings>().bounds.idle_timeout == std::chrono::milliseconds(2000));
  CHECK(f.running.log.level == log_level::debug);
  CHECK(f.running.node.threads == 2);
  CHECK(f.run_and_tell() == R"([] ["[node] threads"])");
}

TEST_CASE("reload: a config with problems changes nothing, and all of them are told") {
  node_on_file f("[log]\nlevel = \"info\"\n");
  f.write("[log]\nlevel = \"debug\"\nfromat = \"json\"\n[http]\nidle_timeout_ms = 1\n");
  const auto said = f.run();
  REQUIRE_FALSE(said);
  CHECK(said.error().kind == error_kind::invalid);
  CHECK(said.error().code == "bad_config");
  CHECK(said.error().message.find("node.toml:3: [log] has no key \"fromat\"") != std::string::npos);
  CHECK(said.error().message.find("node.toml:5: [http] idle_timeout_ms: 1 is out of bounds") != std::string::npos);
  CHECK(f.running.log.level == log_level::info);
}

TEST_CASE("reload: takes no arguments") {
  node_on_file f("");
  const auto said = f.run({{"file", "other.toml"}});
  REQUIRE_FALSE(said);
  CHECK(said.error().code == "bad_arguments");
}

TEST_CASE("reload: every live setting is taken up, and no other") {
  // One value at least of these is no default, whatever the setting.
  const std::vector<config::value> by_kind[] = {
      {std::string("other:1"),
       std::string("other"),
       std::string("os"),
       std::string("debug"),
       std::string("json"),
       std::string("36h"),
       std::string("jwt"),
       std::string("https://other"),
       std::string("RS256"),
       std::string("smtp://other:1"),
       std::string("a@other.example"),
       std::string("env:OTHER"),
       std::string("http://other:1"),
       std::string("other.example"),
       std::string("127.0.0.2"),
       std::string("1.2"),
       std::string("text"),
       std::string("plain"),
       std::string("gzip"),
       std::string("s3://other"),
       std::string("follower"),
       std::string("reject"),
       std::string("virtual")},
      {std::int64_t{1}, std::int64_t{5}, std::int64_t{25}, std::int64_t{2000}, std::int64_t{5000},
       std::int64_t{1} << 20},
      {true, false},
      {std::vector<std::string>{"http://other:1"}, std::vector<std::string>{"other:1"},
       std::vector<std::string>{"5.00 USD"}, std::vector<std::string>{"cart 90d"},
       std::vector<std::string>{"10.0.0.0/8"}, std::vector<std::string>{"other https://other audience=a"},
       std::vector<std::string>{"other role=staff"}, std::vector<std::string>{"staff 5"},
       std::vector<std::string>{"other.capnp unix:other"}, std::vector<std::string>{"other.example"},
       std::vector<std::string>{"tasmota"}},
      {0.5}};
  for (const auto& table : tables_of(whole_program())) {
    for (const auto& key : table.keys) {
      CAPTURE(table.name);
      CAPTURE(key.name);
      const config::values plain;
      config::values changed;
      for (const auto& value : by_kind[static_cast<std::size_t>(key.written)])
        if (key.same(changed, plain)) static_cast<void>(key.store(changed, value));
      REQUIRE_FALSE(key.same(changed, plain));
      node_config running, read_again;
      set_values(read_again, changed);
      take_up(running, read_again, whole_program());
      CHECK(key.same(values_of(running), changed) == key.live);
    }
  }
}

}  // namespace node_tests
