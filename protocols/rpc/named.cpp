#include "protocols/rpc/named.hpp"

#include "base/schema/contract_builder.hpp"
#include "base/schema/event_names.hpp"
#include "base/schema/nearest.hpp"

namespace bv::rpc {
namespace {

/// "; did you mean 'cart'?", or what there is.
std::string suggestion(std::string_view name, const std::vector<std::string_view>& known, std::string_view what) {
  constexpr std::size_t listed_max = 20;
  if (const auto near = schema::nearest_name(name, known); !near.empty())
    return "; did you mean '" + std::string(near) + "'?";
  std::string all;
  for (const auto one : known) all.append(all.empty() ? "" : ", ").append(one);
  return known.empty() || known.size() > listed_max ? "" : "; " + std::string(what) + " " + all;
}

}  // namespace

result<named_entity> find_entity(const node_client& node, std::string_view tenant, std::string_view text) {
  const auto slash = text.find('/');
  if (slash == text.npos || slash == 0 || slash + 1 == text.size())
    return failure(error_kind::invalid, "bad_entity", "specify the entity as TYPE/ID, such as note/alice",
                   std::string(text));
  const auto type = text.substr(0, slash);
  std::vector<std::string_view> known;
  const schema::aggregate_contract* found = nullptr;
  for (const auto* one : node.aggregates()) {
    known.push_back(one->name());
    if (one->name() == type) found = one;
  }
  if (!found)
    return failure(error_kind::invalid, "unknown_type",
                   "there is no type '" + std::string(type) + "'" + suggestion(type, known, "there are"),
                   std::string(text));
  BV_ASSIGN(auto key, entity_key::make(tenant, type, text.substr(slash + 1)));
  return named_entity{std::move(key), found};
}

result<const schema::command_type*> find_command(const schema::aggregate_contract& of, std::string_view name) {
  std::vector<std::string_view> known;
  for (const auto& command : of.commands()) {
    const bool meant = schema::snake_case(command.name) == schema::snake_case(name);
    if (meant && command.internal)
      return failure(error_kind::invalid, "unknown_command",
                     of.name() + " accepts '" + command.name + "' from timers and sagas only", std::string(name));
    if (meant) return &command;
    if (!command.internal) known.push_back(command.name);
  }
  return failure(error_kind::invalid, "unknown_command",
                 of.name() + " has no command '" + std::string(name) + "'" + suggestion(name, known, "it has"),
                 std::string(name));
}

result<const schema::query_contract*> find_query(const node_client& node, std::string_view name) {
  std::vector<std::string_view> known;
  for (const auto* one : node.queries()) {
    if (one->name() == name) return one;
    known.push_back(one->name());
  }
  return failure(error_kind::invalid, "unknown_query",
                 "the node has no query '" + std::string(name) + "'" + suggestion(name, known, "it has"),
                 std::string(name));
}

result<std::vector<runtime::event_interest>> find_events(const node_client& node,
                                                         const std::vector<std::string>& patterns) {
  BV_ASSIGN(const auto found, schema::find_events(node.aggregates(), patterns));
  std::vector<runtime::event_interest> wanted;
  for (const auto& named : found) {
    auto& one = wanted.emplace_back(runtime::event_interest{named.of->name(), {}});
    for (const auto* event : named.events) one.ordinals.push_back(event->ordinal);
  }
  return wanted;
}

}  // namespace bv::rpc
