#include "protocols/rpc/contract_nodes.hpp"

#include <capnp/schema-loader.h>

#include <algorithm>
#include <map>
#include <set>

#include "base/schema/contract_builder.hpp"
#include "base/schema/type_builder.hpp"
#include "base/schema/vocabulary.hpp"
#include "protocols/rpc/wire_values.hpp"

namespace bv::rpc {
namespace {

/// A schema with everything that its fields refer to.
class node_collector {
 public:
  void add(capnp::StructSchema schema) {
    if (!nodes_.emplace(schema.getProto().getId(), schema.getProto()).second) return;
    for (auto field : schema.getFields()) add(field.getType());
  }
  [[nodiscard]] const std::map<std::uint64_t, capnp::schema::Node::Reader>& nodes() const { return nodes_; }

 private:
  void add(capnp::Type type) {
    if (type.isList()) return add(type.asList().getElementType());
    if (type.isStruct()) return add(type.asStruct());
    if (type.isEnum()) nodes_.emplace(type.asEnum().getProto().getId(), type.asEnum().getProto());
  }
  std::map<std::uint64_t, capnp::schema::Node::Reader> nodes_;
};

/// What build_aggregate_contract() insists on, as our own generator does (base/schema/generator/rules.cpp).
class known_types {
 public:
  bool know(capnp::StructSchema schema) {
    if (!seen_.insert(schema.getProto().getId()).second) return true;
    for (const auto field : schema.getFields()) {
      const auto type = field.getType();
      if (field.getProto().isGroup() && schema::is_optional_scalar(type.asStruct().getProto())) continue;
      if (!field.getProto().isSlot() || !know(type.isList() ? type.asList().getElementType() : type)) return false;
    }
    return true;
  }

 private:
  bool know(capnp::Type type) {
    if (type.isStruct()) return know(type.asStruct());
    return !type.isList() && !type.isVoid() && !type.isInterface() && !type.isAnyPointer();
  }
  std::set<std::uint64_t> seen_;
};

bool has_one_route(capnp::StructSchema schema) {
  int routes = 0;
  for (const auto note : schema.getProto().getAnnotations())
    routes += note.getId() == schema::vocabulary::route ? 1 : 0;
  return routes == 1;
}

template <class Contracts>
void sort_by_name(Contracts& all) {
  std::ranges::sort(all, {}, [](const auto* one) { return std::string_view(one->name()); });
}

}  // namespace

void write(const std::vector<const schema::aggregate_contract*>& aggregates,
           const std::vector<const schema::query_contract*>& queries, wire::Contracts::Builder to) {
  node_collector found;
  auto written = to.initAggregates(static_cast<unsigned>(aggregates.size()));
  for (unsigned i = 0; i < written.size(); ++i) {
    const auto& contract = *aggregates[i];
    const auto& roots = contract.source().roots;
    for (const auto& root : roots) found.add(root);
    written[i].setName(contract.name());
    written[i].setDomain(contract.domain());
    written[i].setSnapshotEvery(contract.snapshot_every());
    written[i].setRetainDays(contract.retain_days());
    written[i].setState(roots[0].getProto().getId());
    written[i].setCommand(roots[1].getProto().getId());
    written[i].setEvent(roots[2].getProto().getId());
  }
  auto asked = to.initQueries(static_cast<unsigned>(queries.size()));
  for (unsigned i = 0; i < asked.size(); ++i) {
    const auto& roots = queries[i]->source().roots;
    for (const auto& root : roots) found.add(root);
    asked[i].setParameters(roots[0].getProto().getId());
    asked[i].setAnswer(roots[1].getProto().getId());
  }
  auto nodes = to.initNodes(static_cast<unsigned>(found.nodes().size()));
  unsigned next = 0;
  for (const auto& [id, node] : found.nodes()) nodes.setWithCaveats(next++, node);
}

struct received_contracts::parts {
  capnp::SchemaLoader schemas;
  std::vector<std::unique_ptr<schema::aggregate_contract>> held_aggregates;
  std::vector<std::unique_ptr<schema::query_contract>> held_queries;
  std::vector<const schema::aggregate_contract*> aggregates;
  std::vector<const schema::query_contract*> queries;
};

received_contracts::received_contracts(wire::Contracts::Reader from) : parts_(std::make_unique<parts>()) {
  auto& p = *parts_;
  for (const auto node : from.getNodes()) p.schemas.load(node);
  for (const auto one : from.getAggregates()) {
    const auto state = p.schemas.get(one.getState()).asStruct(), command = p.schemas.get(one.getCommand()).asStruct(),
               event = p.schemas.get(one.getEvent()).asStruct();
    known_types types;
    if (!types.know(state) || !types.know(command) || !types.know(event)) continue;
    const schema::aggregate_declaration about{text_of(one.getName()), text_of(one.getDomain()), one.getSnapshotEvery(),
                                              one.getRetainDays()};
    p.held_aggregates.push_back(
        std::make_unique<schema::aggregate_contract>(schema::build_aggregate_contract(about, state, command, event)));
    p.aggregates.push_back(p.held_aggregates.back().get());
  }
  for (const auto one : from.getQueries()) {
    const auto parameters = p.schemas.get(one.getParameters()).asStruct(),
               answer = p.schemas.get(one.getAnswer()).asStruct();
    known_types types;
    if (!types.know(parameters) || !types.know(answer) || !has_one_route(parameters)) continue;
    p.held_queries.push_back(
        std::make_unique<schema::query_contract>(schema::build_query_contract(parameters, answer)));
    p.queries.push_back(p.held_queries.back().get());
  }
  sort_by_name(p.aggregates);
  sort_by_name(p.queries);
}

received_contracts::~received_contracts() = default;

const std::vector<const schema::aggregate_contract*>& received_contracts::aggregates() const {
  return parts_->aggregates;
}
const std::vector<const schema::query_contract*>& received_contracts::queries() const { return parts_->queries; }

}  // namespace bv::rpc
