// covers: actors/domains.cpp actors/*/app.cpp
// Covers: base/schema/evolution/stored_meaning.cpp
#include "tools/server/node/data_folder/stored_contracts.hpp"

#include <doctest/doctest.h>

#include <chrono>
#include <filesystem>
#include <fstream>
#include <future>
#include <iterator>

#include "actors/domains.hpp"
#include "base/schema/cluster/meanings.hpp"
#include "base/schema/contract_files.hpp"
#include "tests/roots.hpp"
#include "tests/storage/worlds.hpp"
#include "tools/server/node/running_node.hpp"
#include "tools/server/processes/reserved_port.hpp"

namespace node_tests {

using namespace bv;

namespace {

const std::string root = bv::test::source_root();
const std::string path = "protocols/schema/cinema/seat.capnp";

constexpr const char* first_text = R"(@0xb1e7c0a1d5f0f201;
using Cxx = import "/capnp/c++.capnp";
using Bv = import "/protocols/schema/bv.capnp";
$Cxx.namespace("bv::cinema::seat::wire");
$Bv.aggregate(name = "seat", domain = "cinema");

enum Row { front @0; back @1; }
struct State { row @0 :Row; holder @1 :Text; seen @2 :Text; }
struct Hold { holder @0 :Text; }
struct Command { union { hold @0 :Hold; free @1 :Hold; } }
struct Held { holder @0 :Text; minutes @1 :UInt32 = 5; }
struct Freed { at @0 :Int64; }
struct Event { union { held @0 :Held; released @1 :Freed; expired @2 :Freed; sold @3 :Freed; } }
)";

/// The contract once `from` has become `to`.
schema::contract_set changed(const std::string& from = {}, const std::string& to = {}) {
  auto texts = schema::read_schema_texts(root + "/protocols/schema", "protocols/schema");
  REQUIRE(texts);
  std::string text = first_text;
  if (!from.empty()) {
    const auto at = text.find(from);
    REQUIRE_MESSAGE(at != text.npos, from);
    text.replace(at, from.size(), to);
  }
  auto made =
      schema::parse_contracts({{"protocols/schema/bv.capnp", texts->at("protocols/schema/bv.capnp")}, {path, text}});
  REQUIRE(made);
  return *std::move(made);
}

result<void> start(const std::string& folder, const schema::contract_set& with, bool has_log = true) {
  std::vector<const schema::aggregate_contract*> all;
  for (const auto& [name, contract] : with.aggregates) all.push_back(&contract);
  return tools::keep_contracts(folder, all, has_log);
}

/// An aggregate of which nothing but its contract is asked.
class contract_alone final : public runtime::aggregate_type {
 public:
  explicit contract_alone(const schema::aggregate_contract& contract) : contract_(contract) {}
  const schema::aggregate_contract& contract() const override { return contract_; }
  std::unique_ptr<runtime::entity_state> create() const override { return nullptr; }
  result<std::vector<runtime::encoded_event>> handle(runtime::entity_state&, bytes_view,
                                                     const runtime::context&) const override {
    return std::vector<runtime::encoded_event>{};
  }
  result<void> replay(runtime::entity_state&, bytes_view) const override { return {}; }
  bytes encode(const runtime::entity_state&) const override { return {}; }
  result<std::unique_ptr<runtime::entity_state>> decode(bytes_view) const override { return nullptr; }
  timestamp wake_at(const runtime::entity_state&) const override { return {}; }
  bytes wake_command(const runtime::entity_state&) const override { return {}; }

 private:
  const schema::aggregate_contract& contract_;
};

std::string whole_text(const std::string& file) {
  std::ifstream in(file);
  return {std::istreambuf_iterator<char>(in), {}};
}

/// Two nodes that begin a cluster, each with a contract of its own, until both have said `words` or a long
/// while is over. What they have said.
std::string found_together(const schema::contract_set& one, const schema::contract_set& other,
                           const std::string& words) {
  const storage::scratch_folder folder;
  const auto first_port = processes::reserved_port::take(), second_port = processes::reserved_port::take();
  REQUIRE((first_port && second_port));
  const std::uint16_t ports[] = {first_port->number(), second_port->number()};
  const std::string logs[] = {folder.path + "/a.log", folder.path + "/b.log"};
  const auto until = std::chrono::steady_clock::now() + std::chrono::seconds(30);
  const auto run = [&](int number, const schema::contract_set& with) {
    tools::node_config config;
    config.node.id = number == 0 ? "a" : "b";
    config.node.data_dir = folder.path + "/" + config.node.id;
    config.cluster.listen.port = ports[number];
    config.cluster.insecure = true;
    for (const auto port : ports) config.cluster.seeds.push_back("127.0.0.1:" + std::to_string(port));
    std::FILE* const out = std::fopen(logs[number].c_str(), "w");
    std::setvbuf(out, nullptr, _IONBF, 0);
    {
      tools::logger log(tools::log_level::info, tools::log_format::text, out);
      std::vector<domain> hosted;
      hosted.push_back(domain("cinema").aggregate(std::make_unique<contract_alone>(with.aggregates.at("seat"))));
      const tools::program cinema{std::make_shared<const std::vector<domain>>(std::move(hosted)),
                                  std::make_shared<const std::vector<edge::protocol>>()};
      const auto over = [&] {
        return std::chrono::steady_clock::now() > until || (whole_text(logs[0]).find(words) != std::string::npos &&
                                                            whole_text(logs[1]).find(words) != std::string::npos);
      };
      static_cast<void>(tools::running_node::start(config, cinema, log, over));
    }
    std::fclose(out);
  };
  auto first = std::async(std::launch::async, run, 0, std::cref(one));
  run(1, other);
  first.get();
  return whole_text(logs[0]) + whole_text(logs[1]);
}

}  // namespace

TEST_CASE(
    "stored contracts: two nodes that would misread each other's events found no cluster, and both say "
    "which") {
  const auto before = changed();
  const auto now =
      changed("released @1 :Freed; expired @2 :Freed; sold @3 :Freed;", "expired @1 :Freed; sold @2 :Freed;");
  // Each direction has words of its own, and either may be refused first.
  const std::string misread = "seat.Event.released would be read as expired";
  const auto said = found_together(before, now, misread);
  CHECK_MESSAGE(said.find("contract_changed") != std::string::npos, said);
  CHECK_MESSAGE(said.find(misread) != std::string::npos, said);
  CHECK_MESSAGE(said.find("belongs to a cluster") == std::string::npos, said);
}

TEST_CASE("stored contracts: a folder opens with the contracts that wrote it, and with what has grown since") {
  const storage::scratch_folder folder;
  REQUIRE(start(folder.path, changed()));
  CHECK(start(folder.path, changed()));
  CHECK(start(folder.path, changed("sold @3 :Freed;", "sold @3 :Freed; cleaned @4 :Freed;")));
  CHECK(start(folder.path, changed("sold @3 :Freed;", "sold @3 :Freed; cleaned @4 :Freed; broken @5 :Freed;")));
}

TEST_CASE("stored contracts: a new name alone changes nothing that is stored") {
  const storage::scratch_folder folder;
  REQUIRE(start(folder.path, changed()));
  CHECK(start(folder.path, changed("holder @1 :Text;", "guest @1 :Text;")));
}

TEST_CASE("stored contracts: what would rewrite history is refused, and named") {
  const std::pair<const char*, std::pair<const char*, const char*>> cases[] = {
      {"seat.Event.released would be read as expired",
       {"released @1 :Freed; expired @2 :Freed; sold @3 :Freed;", "expired @1 :Freed; sold @2 :Freed;"}},
      {"seat.Event.sold was removed", {"sold @3 :Freed;", ""}},
      {"seat.Event.held.minutes has a different default", {"= 5", "= 10"}},
      {"seat.Event.held.minutes has a different type", {"minutes @1 :UInt32 = 5", "minutes @1 :Text"}},
      {"seat.State.row would be read as back instead of front", {"front @0; back @1;", "back @0; front @1;"}},
      {"seat.State.holder would be read as seen",
       {"holder @1 :Text; seen @2 :Text;", "seen @1 :Text; holder @2 :Text;"}},
  };
  for (const auto& [told, change] : cases) {
    CAPTURE(told);
    const storage::scratch_folder folder;
    REQUIRE(start(folder.path, changed()));
    const auto refused = start(folder.path, changed(change.first, change.second));
    REQUIRE_FALSE(refused);
    CHECK(refused.error().code == "contract_changed");
    CHECK_MESSAGE(refused.error().message.find(told) != std::string::npos, refused.error().message);
    CHECK_MESSAGE(start(folder.path, changed()), "the program that wrote it still opens it");
  }
}

TEST_CASE("stored contracts: an aggregate that a program lacks is remembered for the next that has it") {
  const storage::scratch_folder folder;
  REQUIRE(start(folder.path, changed()));
  REQUIRE(start(folder.path, {}));
  CHECK_FALSE(start(folder.path, changed("sold @3 :Freed;", "")));
}

TEST_CASE("stored contracts: as long as nothing is stored, any program may take the folder") {
  const storage::scratch_folder folder;
  REQUIRE(start(folder.path, changed(), false));
  REQUIRE(start(folder.path, changed("sold @3 :Freed;", ""), false));
  CHECK(start(folder.path, changed("sold @3 :Freed;", "")));
}

TEST_CASE("stored contracts: what a change does to each member is told") {
  const auto compare = [](const std::string& from, const std::string& to) {
    const auto before = changed(), now = changed(from, to);
    return schema::compare(schema::meanings_of({&before.aggregates.at("seat")}),
                           schema::meanings_of({&now.aggregates.at("seat")}));
  };
  using lines = std::vector<std::string>;
  const auto grown = compare("sold @3 :Freed;", "sold @3 :Freed; cleaned @4 :Freed;");
  CHECK(grown.added == lines{"seat.Event.cleaned"});
  CHECK(grown.keeps_all());
  const auto renamed = compare("holder @1 :Text;", "guest @1 :Text;");
  CHECK(renamed.renamed == lines{"seat.State.holder is now called guest"});
  CHECK(renamed.keeps_all());
  const auto shrunk = compare("sold @3 :Freed;", "");
  CHECK(shrunk.gone == lines{"seat.Event.sold was removed"});
  CHECK(shrunk.misread.empty());
  CHECK_FALSE(shrunk.keeps_all());
  const auto seat = changed();
  const auto alone = schema::meanings_of({&seat.aggregates.at("seat")});
  CHECK(schema::compare(alone, {}).unknown == lines{"seat"});
  CHECK(schema::compare({}, alone).added == lines{"seat"});
}

TEST_CASE("stored contracts: two aggregates of one name are refused with the files of both") {
  const storage::scratch_folder folder;
  const auto one = changed(), other = changed();
  const auto refused =
      tools::keep_contracts(folder.path, {&one.aggregates.at("seat"), &other.aggregates.at("seat")}, false);
  REQUIRE_FALSE(refused);
  CHECK(refused.error().code == "aggregate_name_taken");
  CHECK(refused.error().message.find("'seat': " + path + " and " + path) != std::string::npos);
}

TEST_CASE("stored contracts: a file that is none is told with its name") {
  const storage::scratch_folder folder;
  std::ofstream(std::filesystem::path(folder.path) / "contracts")
      << "eight by eight bytes of no contract at all, by any means at all.";
  const auto refused = start(folder.path, changed());
  REQUIRE_FALSE(refused);
  CHECK(refused.error().code == "contracts_corrupt");
}

TEST_CASE("built-in domains: only the end-of-day job starts from JSON, so an operator cannot move money with a saga") {
  const auto all = all_domains();
  std::size_t count = 0;
  for (const auto& built_in : *all)
    for (const auto& saga : built_in.definitions) {
      CHECK_MESSAGE(static_cast<bool>(saga.input_from_json) == (saga.name == "bv-day-end"), saga.name);
      ++count;
    }
  CHECK(count > 0);
}

}  // namespace node_tests
