#include "sim/region/region_audit.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "runtime/cluster/members.hpp"
#include "runtime/region/merge/backlog.hpp"
#include "sim/observe/breach.hpp"
#include "sim/world/batch_records.hpp"

namespace bv::sim {
namespace {

std::string lost_record_name(std::string_view entity, std::uint64_t version, std::string_view command_id) {
  return std::string(entity) + " v" + std::to_string(version) +
         (command_id.empty() ? "" : " (command " + std::string(command_id) + ")");
}

/// Records without events change nothing, and an import stays in the outbox that it came from.
void add_exportable_records(bytes_view data, std::set<std::string>& names) {
  auto batch = storage::batch_reader::open(data);
  storage::record_view record;
  std::vector<storage::event_view> events;
  while (batch && batch->next(record, events).value_or(false)) {
    if (events.empty() || record.entity == runtime::members::key().text() || runtime::region::is_outbox_import(record))
      continue;
    const auto command_id = record.command_id == hash128_value{} ? std::string() : to_hex(record.command_id);
    names.insert(lost_record_name(record.entity, record.version, command_id));
  }
}

std::string exported_record_name(std::string_view line) {
  boost::system::error_code problem;
  auto parsed = boost::json::parse(line, problem);
  auto* const fields = parsed.if_object();
  if (fields == nullptr || !(*fields)["entity"].is_string() || !(*fields)["version"].is_int64())
    return "the invalid line " + std::string(line);
  const auto* const command_id = (*fields)["commandIdHash"].if_string();
  return lost_record_name(fields->at("entity").get_string(),
                          static_cast<std::uint64_t>(fields->at("version").get_int64()),
                          command_id != nullptr ? std::string_view(*command_id) : std::string_view());
}

bool is_merged(const operation& request, const operation::accepted& response,
               std::span<const schema::aggregate_contract* const> contracts) {
  const auto* const contract = find_contract(contracts, request.entity.type());
  return !response.events.empty() && contract->find_command(request.command)->mergeable &&
         std::ranges::all_of(response.events, [&](auto ordinal) { return contract->find_event(ordinal)->mergeable; });
}

}  // namespace

void mark_lost_requests(const region_history& history, std::vector<operation>& requests) {
  for (const auto& branch : history.branches()) {
    if (!branch.replaced_by) continue;
    auto diverged_at = branch.replaced_by->at;
    std::set<std::pair<entity_key, hash128_value>> lost_commands;
    for (const auto& record : branch.records) {
      if (!branch.is_lost(record)) continue;
      diverged_at = std::min(diverged_at, record.committed_at);
      lost_commands.emplace(record.entity, record.command_id);
    }
    for (auto& request : requests) {
      if (request.epoch != branch.epoch || request.returned < diverged_at) continue;
      if (!std::holds_alternative<operation::accepted>(request.outcome) ||
          lost_commands.contains({request.entity, hash128(request.command_id)}))
        request.rolled_back = true;
    }
  }
}

void check_lost_export(const region_history::branch& replaced, const std::string& node, std::string_view lines,
                       const replica_book::complaint& report) {
  if (!replaced.replaced_by) return;
  std::set<std::string> missing;
  for (std::size_t shard = 0; shard < replaced.logs.size(); ++shard)
    for (auto position = replaced.replaced_by->kept[shard].value; position < replaced.logs[shard].size(); ++position)
      add_exportable_records(replaced.logs[shard][position].data, missing);
  while (!lines.empty()) {
    const auto line = lines.substr(0, lines.find('\n'));
    lines.remove_prefix(std::min(lines.size(), line.size() + 1));
    if (const auto name = exported_record_name(line); missing.erase(name) == 0)
      report(breach::losses_reported, (node + " exports ").append(name).append(", which was not lost"));
  }
  for (const auto& name : missing) report(breach::losses_reported, (node + " does not export the lost ").append(name));
}

void check_merged(const region_history& history, const std::vector<operation>& requests,
                  std::span<const schema::aggregate_contract* const> contracts, const replica_book::complaint& report) {
  std::set<entity_key> lost_entities;
  for (const auto& branch : history.branches())
    for (const auto& record : branch.records)
      if (branch.is_lost(record) && !record.events.empty() && record.version == record.events.size())
        lost_entities.insert(record.entity);
  // By entity, principal and first event.
  std::map<std::tuple<entity_key, std::string, std::uint16_t>, std::int64_t> unmatched;
  for (const auto& record : history.latest().records)
    if (!record.events.empty()) ++unmatched[{record.entity, record.principal, record.events.front().ordinal}];
  for (const auto& request : requests) {
    const auto* const response = std::get_if<operation::accepted>(&request.outcome);
    if (response == nullptr || !is_merged(request, *response, contracts) || lost_entities.contains(request.entity))
      continue;
    if (--unmatched[{request.entity, request.user, response->events.front()}] < 0)
      report(breach::regions_converge, "the log of " + std::string(request.entity.type_and_id()) +
                                           " lacks an accepted " + request.command + " of " + request.user);
  }
}

}  // namespace bv::sim
