#include "tools/server/remote/contract_file.hpp"

#include <doctest/doctest.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>

#include "base/schema/json/json.hpp"
#include "tools/server/remote/handlers_contract.hpp"

namespace remote_tests {

using namespace bv;

namespace {

struct contract_folder {
  contract_folder() { REQUIRE(mkdtemp(path.data())); }
  ~contract_folder() { std::filesystem::remove_all(path); }

  /// With `state` in its third line.
  auto read(const std::string& state,
            const std::string& aggregate = "$Bv.aggregate(name = \"lamp\", domain = \"d\");") {
    std::ofstream(path + "/lamp.capnp")
        << "@0xd3a41c7be0592f87; using Bv = import \"/protocols/schema/bv.capnp\";\n"
        << aggregate << "\n"
        << state << "\nstruct On {} struct Off {}\n"
        << "struct Command { union { on @0 :On; off @1 :Off; } } struct Event { union { on @0 :On; off @1 :Off; } }\n";
    return remote::read_contract_file(path + "/lamp.capnp");
  }

  std::string path = (std::filesystem::temp_directory_path() / "bv-remote-XXXXXX").string();
};

}  // namespace

TEST_CASE("contract file: it may import what lies beside it, and what every contract knows") {
  contract_folder folder;
  std::ofstream(folder.path + "/colour.capnp") << "@0xd3a41c7be0592f88; struct Colour { red @0 :UInt8; }";
  const auto read = folder.read(R"(struct State { colour @0 :import "colour.capnp".Colour;
      price @1 :import "/protocols/schema/common.capnp".Money; })");
  REQUIRE_MESSAGE(read, (read ? "" : describe(read.error())));
  CHECK((*read)->name() == "lamp");
  CHECK((*read)->state().home() == "lamp.capnp");
  CHECK((*read)->state().fields()[0].structure->fields()[0].name == "red");
}

TEST_CASE("contract file: what is wrong with it is said with its place, and ends no program") {
  contract_folder folder;
  std::ofstream(folder.path + "/void.capnp") << "@0xd3a41c7be0592f88; struct Hole { none @0 :Void; }";
  const std::vector<std::pair<std::string, std::string>> faults{
      {"struct State { a @0 :Txt; }", "lamp.capnp:3"},
      {"struct State { a @0 Text }", "lamp.capnp:3"},
      {"struct State { a @0 :import \"absent.capnp\".A; }", "lamp.capnp:3"},
      {"struct State { a @0 :import \"void.capnp\".Hole; }", "Hole.none: a contract may contain plain values only"},
      {"struct State { a @0 :Void; }", "State.a: a contract may contain plain values only"},
      {"struct State { a @0 :List(List(Text)); }", "lists of lists"},
      {"struct State { a :group { b @0 :Text; } }", "groups are not supported"},
      {"struct State { a @0 :State; }", "recursive structs"},
      {"struct State { a @0 :Text $Bv.min(1); }", "$min and $max apply only to integers"},
      {"struct State { a @0 :Text $Bv.pattern(\"(\"); }", "not a valid regular expression"},
      {"struct Status {}", "needs a struct State"},
  };
  for (const auto& fault : faults) {
    CAPTURE(fault.first);
    const auto read = folder.read(fault.first);
    REQUIRE_FALSE(read);
    CHECK(read.error().code == "schema_invalid");
    CHECK_MESSAGE(describe(read.error()).find(fault.second) != std::string::npos, describe(read.error()));
  }
  CHECK(folder.read("struct State {}", "").error().message.starts_with("it lacks $Bv.aggregate"));
  CHECK(remote::read_contract_file(folder.path + "/absent.capnp").error().code == "schema_unreadable");
  CHECK(remote::read_contract_file(folder.path).error().code == "schema_unreadable");
}

TEST_CASE("handler's contract: a state may stay as it began, and a sealed text is longer than its limit") {
  contract_folder folder;
  const remote::handlers_contract seen(folder
                                           .read("struct State { name @0 :Text $Bv.minLength(1) $Bv.maxLength(3); "
                                                 "mail @1 :Text $Bv.personal $Bv.maxLength(3); }")
                                           .value());
  CHECK(schema::to_message(*seen.state, schema::to_json(*seen.state, seen.initial_state).value()));
  CHECK(schema::to_message(*seen.state, R"({"mail":"sealed"})"));
  CHECK_FALSE(schema::to_message(*seen.state, R"({"name":"too long"})"));
}

}  // namespace remote_tests
