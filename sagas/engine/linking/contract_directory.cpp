#include "sagas/engine/linking/contract_directory.hpp"

#include <algorithm>

#include "base/schema/contract_builder.hpp"
#include "base/schema/json/json.hpp"

namespace bv::sagas {
namespace {

/// For a query handler that is only asked for its contract.
class empty_table final : public runtime::projection_view {
 public:
  [[nodiscard]] result<std::optional<bytes>> get(bytes_view) const override { return std::nullopt; }
  result<void> scan(bytes_view, bytes_view, bool, const std::function<bool(bytes_view, bytes_view)>&) const override {
    return {};
  }
  [[nodiscard]] runtime::projection_status status() const override { return {}; }
};

/// `members` are the commands or the events of `contract`, and `kind` says which.
template <class Member>
result<const Member*> find_union_member(const schema::aggregate_contract& contract, const std::vector<Member>& members,
                                        std::string_view name, const char* code, const std::string& kind) {
  const auto wanted = schema::snake_case(name);
  std::string known;
  for (const auto& member : members) {
    const auto candidate = schema::snake_case(member.name);
    if (candidate == wanted) return &member;
    known.append(known.empty() ? "" : ", ").append(candidate);
  }
  return failure(error_kind::internal, code,
                 "'" + contract.name() + "' has no " + kind + " '" + std::string(name) + "'; it has " + known);
}

}  // namespace

result<std::string> found_event::to_json(bytes_view payload) const {
  std::string text;
  BV_TRY(schema::append_member_json(text, contract->event_root(), ordinal, payload));
  return text;
}

contract_directory::contract_directory(const std::vector<domain>& all) {
  const auto table = std::make_shared<const empty_table>();
  for (const auto& hosted : all) {
    for (const auto& type : hosted.aggregates) aggregates_.emplace(type->contract().name(), type);
    for (const auto& model : hosted.views)
      for (const auto& make : model.queries) {
        auto handler = make(table);
        auto name = schema::snake_case(handler->contract().name());
        queries_.emplace(std::move(name), std::move(handler));
      }
  }
}

result<const schema::aggregate_contract*> contract_directory::aggregate(std::string_view type) const {
  if (const auto found = aggregates_.find(type); found != aggregates_.end()) return &found->second->contract();
  return failure(error_kind::internal, "unknown_type", "this node has no aggregate '" + std::string(type) + "'");
}

result<const schema::query_contract*> contract_directory::query(std::string_view name) const {
  if (const auto found = queries_.find(schema::snake_case(name)); found != queries_.end())
    return &found->second->contract();
  return failure(error_kind::internal, "unknown_query", "this node has no query '" + std::string(name) + "'");
}

result<found_event> contract_directory::event(std::string_view name) const {
  const auto dot = name.find('.');
  if (dot == std::string_view::npos)
    return failure(error_kind::internal, "unknown_event", "write the event '" + std::string(name) + "' as TYPE.EVENT");
  BV_ASSIGN(const auto* contract, aggregate(name.substr(0, dot)));
  BV_ASSIGN(const auto* member,
            find_union_member(*contract, contract->events(), name.substr(dot + 1), "unknown_event", "event"));
  return found_event{contract, member->ordinal};
}

result<bytes> contract_directory::encode_command(call& request) const {
  BV_ASSIGN(const auto* contract, aggregate(request.name));
  BV_ASSIGN(const auto* command,
            find_union_member(*contract, contract->commands(), request.label, "unknown_command", "command"));
  request.label = command->name;
  schema::message_draft draft(*contract, *command);
  draft.set_body(request.body);
  return draft.finish();
}

result<bytes> contract_directory::encode_query(call& request) const {
  BV_ASSIGN(const auto* contract, query(request.name));
  request.name = contract->name();
  return schema::to_message(contract->parameters(), request.body);
}

void contract_directory::encode_body(call& request) const {
  if (!request.body_is_json || (request.to != call::target::entity && request.to != call::target::query)) return;
  auto message = request.to == call::target::entity ? encode_command(request) : encode_query(request);
  request.body_is_json = false;
  if (message)
    request.body = *std::move(message);
  else
    request.fault = std::make_shared<const error>(std::move(message).error());
}

}  // namespace bv::sagas
