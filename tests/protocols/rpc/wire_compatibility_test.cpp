// Holds rpc.capnp against the one that was last released, protocols/rpc/golden/rpc.capnp:
// programs out there speak that. To release the present one, copy it there.
#include <capnp/schema-loader.h>
#include <capnp/schema-parser.h>
#include <doctest/doctest.h>
#include <kj/filesystem.h>

#include <map>
#include <string>

#include "tests/roots.hpp"

namespace rpc_tests {

namespace {

using node_map = std::map<std::uint64_t, capnp::Schema>;

void add_all(capnp::Schema one, node_map& to) {
  if (!to.emplace(one.getProto().getId(), one).second || !one.getProto().isInterface()) return;
  for (auto method : one.asInterface().getMethods()) {
    add_all(method.getParamType(), to);
    add_all(method.getResultType(), to);
  }
}

void add_nested(capnp::ParsedSchema of, node_map& to) {
  for (auto one : of.getAllNested()) {
    if (one.getProto().isStruct() || one.getProto().isInterface() || one.getProto().isEnum()) add_all(one, to);
    add_nested(one, to);
  }
}

/// The interfaces and structs of a schema in the source tree, by id.
node_map nodes_of(const capnp::SchemaParser& parser, const std::string& path) {
  const auto disk = kj::newDiskFilesystem();
  const auto source = disk->getRoot().openSubdir(kj::Path::parse(bv::test::source_root() + 1));
  const auto system = disk->getRoot().openSubdir(kj::Path::parse("usr/include"));
  const kj::ReadableDirectory* const imports[] = {system.get()};
  node_map found;
  add_nested(parser.parseFromDirectory(*source, kj::Path::parse(path), imports), found);
  return found;
}

/// Empty if whoever speaks `before` gets on with `now`.
std::string break_between(const node_map& before, const node_map& now) {
  capnp::SchemaLoader loader;
  for (const auto& [id, old] : before) {
    const std::string name = old.getProto().getDisplayName().cStr();
    const auto present = now.find(id);
    if (present == now.end()) return name + " is gone";
    try {
      loader.load(old.getProto());
      loader.load(present->second.getProto());  // throws if the two contradict each other; less is no contradiction
      const auto members = [](capnp::schema::Node::Reader node) {
        return node.isStruct()      ? node.getStruct().getFields().size()
               : node.isInterface() ? node.getInterface().getMethods().size()
                                    : 0u;
      };
      if (members(present->second.getProto()) < members(old.getProto())) return name + " has lost a member";
    } catch (const kj::Exception& why) {
      return name + ": " + why.getDescription().cStr();
    }
  }
  return {};
}

}  // namespace

TEST_CASE("wire: programs that speak the released protocol get on with this one") {
  const capnp::SchemaParser released, present;
  const auto before = nodes_of(released, "protocols/rpc/golden/rpc.capnp");
  CHECK(before.size() > 20);
  CHECK(break_between(before, nodes_of(present, "protocols/rpc/rpc.capnp")) == "");
}

}  // namespace rpc_tests
