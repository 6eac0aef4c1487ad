#include "sim/plan/scenario/recorded_tables.hpp"

#include <algorithm>
#include <utility>

#include "base/schema/json/json.hpp"
#include "base/schema/message.hpp"
#include "base/schema/wire_layout.hpp"
#include "sagas/engine/domain.hpp"
#include "sagas/engine/engine.hpp"
#include "sim/plan/contract_names.hpp"
#include "sim/plan/playbook.hpp"
#include "sim/plan/scenario/part_names.hpp"
#include "sim/plan/table_reader.hpp"

namespace bv::sim {
namespace {

constexpr duration setup_time = std::chrono::minutes{1};

result<void> check_history(const stored_events& history, contract_list contracts) {
  BV_ASSIGN(const auto entity, find_entity(history.entity, contracts));
  if (entity.type->name() == sagas::saga_type_name)
    return failure(error_kind::invalid, "plan_entity", "a saga cannot have a [[history]]; start it with a command");
  for (const auto& event : history.events) BV_TRY(encode_event(*entity.type, event));
  return {};
}

}  // namespace

result<std::optional<timestamp>> start_of(const plan& what) {
  if (what.start.empty()) return std::nullopt;
  const auto start = parse_rfc3339(what.start);
  if (!start || *start < timestamp{} + std::chrono::years{1} || *start > timestamp{} + std::chrono::years{230})
    return failure(error_kind::invalid, "plan_value",
                   R"("start" must be a time from 1971 to 2199, such as "2031-05-04T12:00:00Z")");
  return *start;
}

timestamp world_begin_of(const plan& what) {
  const auto start = start_of(what).value_or(std::nullopt);
  return start ? *start - setup_time : worlds_begin;
}

std::vector<const schema::query_contract*> hosted_queries(const domain_list& hosted) {
  std::vector<const schema::query_contract*> all;
  const auto add = [&](const domain_view& view) {
    for (const auto& make : view.queries) all.push_back(&make(nullptr)->contract());
  };
  std::ranges::for_each(built_in_views(), add);
  if (hosted)
    for (const auto& each : *hosted) std::ranges::for_each(each.views, add);
  return all;
}

result<std::uint16_t> ordinal_of(const schema::aggregate_contract& contract, bytes_view event) {
  std::uint16_t ordinal = 0;
  BV_TRY(schema::read_message(event, [&](capnp::MessageReader& reader) {
    ordinal = schema::read_discriminant(reader.getRoot<capnp::AnyStruct>().getDataSection(), contract.event_root());
  }));
  return ordinal;
}

result<runtime::encoded_event> encode_event(const schema::aggregate_contract& contract, std::string_view json) {
  runtime::encoded_event event;
  BV_ASSIGN(event.payload, schema::to_message(contract.event_root(), json));
  BV_ASSIGN(event.ordinal, ordinal_of(contract, event.payload));
  return event;
}

result<bytes> encode_query_result(const domain_list& hosted, const query_result& scripted) {
  std::vector<std::string_view> known;
  for (const auto* query : hosted_queries(hosted)) {
    if (query->name() == scripted.query)
      return scripted.code.empty() ? schema::to_message(query->answer(), scripted.json) : bytes();
    known.push_back(query->name());
  }
  return failure(error_kind::invalid, "plan_query",
                 "there is no query " + in_quotes(scripted.query) + "; " + suggestion(scripted.query, known));
}

std::vector<error> check_recorded_tables(const plan& what) {
  std::vector<error> problems;
  const auto check = [&](const auto& outcome, const std::string& place) {
    if (outcome) return;
    auto& problem = problems.emplace_back(outcome.error());
    problem.context = place + (problem.context.empty() ? "" : ", " + problem.context);
  };
  check(start_of(what), "world");
  const auto contracts = hosted_contracts(what.hosted);
  for (std::size_t i = 0; i < what.history.size(); ++i)
    check(check_history(what.history[i], contracts), part::history(i));
  for (std::size_t i = 0; i < what.query_results.size(); ++i)
    check(encode_query_result(what.hosted, what.query_results[i]), part::query_result(i));
  return problems;
}

}  // namespace bv::sim
