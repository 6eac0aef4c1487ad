#include "runtime/region/control/lost_export.hpp"

#include <algorithm>
#include <utility>

#include "base/schema/json/envelope.hpp"
#include "base/text/base64.hpp"
#include "base/trace_context.hpp"
#include "runtime/cluster/members.hpp"
#include "runtime/entities/remote_type.hpp"
#include "runtime/mirror/log_roles.hpp"
#include "runtime/region/control/json_object.hpp"
#include "storage/backup/epoch.hpp"

namespace bv::runtime::region {
namespace {

std::string lost_event_json(const schema::aggregate_contract* contract, const storage::event_view& event,
                            const std::string& id) {
  json_object json;
  json.text("eventId", id);
  const auto* const type = contract ? contract->find_event(event.ordinal) : nullptr;
  std::string payload;
  if (type && schema::append_member_json(payload, contract->event_root(), event.ordinal, event.payload))
    return json.text("eventType", type->type).raw("payload", payload).finish();
  return json.number("ordinal", event.ordinal).text("message", to_base64(event.payload)).finish();
}

}  // namespace

lost_export::lost_export(storage::journal& journal, log_cut kept,
                         std::vector<std::shared_ptr<const aggregate_type>> aggregates)
    : journal_(journal), read_(std::move(kept)), aggregates_(std::move(aggregates)) {}

result<bytes> lost_export::next() {
  bytes lines;
  while (lines.empty() && shard_.value < read_.last.size()) {
    auto& last = read_.last[shard_.value];
    std::vector<storage::log_entry> page;
    if (last < journal_.bounds(shard_).last) {
      BV_ASSIGN(page, journal_.read(shard_, last.next(), page_size_bytes_max));
    }
    for (const auto& batch : page) {
      BV_TRY(add_batch(batch.data, lines));
      last = batch.index;
    }
    if (page.empty()) shard_ = shard_.next();
  }
  return lines;
}

std::vector<import_record> lost_export::take_backlog() {
  auto records = revocations_.take();
  for (auto& record : mergeable_.take()) records.push_back(std::move(record));
  return records;
}

std::vector<std::string> lost_export::revocation_notices() const {
  std::vector<std::string> notices;
  if (repeated_count_ > 0)
    notices.push_back(std::to_string(repeated_count_) +
                      " lost commands are erasures or final revocations, and are repeated on the primary.");
  for (const auto& line : to_repeat_) notices.push_back("Repeat this yourself if it still applies: " + line);
  if (to_repeat_count_ > to_repeat_.size())
    notices.push_back("The export has " + std::to_string(to_repeat_count_ - to_repeat_.size()) +
                      " more, as `toRepeat`.");
  if (unhosted_count_ > 0)
    notices.push_back(std::to_string(unhosted_count_) +
                      " lost commands have types that this node does not host. Check them in the export for erasures "
                      "and revocations.");
  return notices;
}

result<void> lost_export::add_batch(bytes_view data, bytes& lines) {
  BV_ASSIGN(auto batch, storage::batch_reader::open(data));
  storage::record_view record;
  std::vector<storage::event_view> events;
  for (auto offset = batch.first_offset().value;; offset += record.event_count) {
    BV_ASSIGN(const bool found, batch.next(record, events));
    if (!found) return {};
    if (record.dropped || events.empty() || record.entity == members::key().text() || is_outbox_import(record))
      continue;
    BV_ASSIGN(const auto entity, entity_key::parse(record.entity));
    const auto* const aggregate = find_aggregate(entity.type());
    const auto* const contract = aggregate ? &aggregate->contract() : nullptr;
    // A remote handler only decides commands, so it cannot take an import.
    const bool merged =
        dynamic_cast<const remote_type*>(aggregate) == nullptr && mergeable_.add(contract, record, events);
    ++counts_.lost_commands;
    counts_.lost_events += events.size();
    counts_.merged_commands += merged ? 1 : 0;
    const auto revoked = aggregate ? revocations_.add(*aggregate, entity, record, events) : lost_revocations::outcome{};
    unhosted_count_ += aggregate ? 0 : 1;
    repeated_count_ += revoked.repeated ? 1 : 0;
    for (const auto& line : revoked.to_repeat)
      if (++to_repeat_count_ <= reported_revocations_max) to_repeat_.push_back(line);

    json_object json;
    json.text("entity", record.entity).number("version", record.version).time("at", record.at);
    if (record.command_id != hash128_value{}) json.text("commandIdHash", to_hex(record.command_id));
    json.text("principal", record.principal)
        .text("correlationId", record.correlation)
        .text("trace", traceparent_in(record.trace));
    if (revoked.repeated) json.flag("repeated", true);
    if (!revoked.to_repeat.empty()) json.texts("toRepeat", revoked.to_repeat);
    auto next_offset = offset;
    json.flag("merged", merged).list("events", events, [&](const storage::event_view& event) {
      return lost_event_json(contract, event,
                             schema::event_id(shard_.value, next_offset++, storage::epoch_of(batch.term())));
    });
    lines.append(json.finish()).push_back('\n');
  }
}

const aggregate_type* lost_export::find_aggregate(std::string_view type) const {
  for (const auto& aggregate : aggregates_)
    if (aggregate->contract().name() == type) return aggregate.get();
  return nullptr;
}

std::string missing_shards_notice(std::size_t count) {
  return "This node does not hold " + std::to_string(count) +
         " shards, so its count and its export lack their lost commands. Combine the exports of all nodes.";
}

result<operation_plan> preview_export(storage::journal& journal, log_cut kept,
                                      std::vector<std::shared_ptr<const aggregate_type>> aggregates) {
  BV_ASSIGN(const auto missing, missing_shards(journal, static_cast<std::uint16_t>(kept.last.size())));
  BV_ASSIGN(auto shared, shared_history(journal, std::move(kept)));
  lost_export lost(journal, std::move(shared), std::move(aggregates));
  while (true) {
    BV_ASSIGN(const auto lines, lost.next());
    if (lines.empty()) break;
  }
  operation_plan plan{.lost_commands = lost.counts().lost_commands, .steps = lost.revocation_notices()};
  if (!missing.empty()) plan.steps.push_back(missing_shards_notice(missing.size()));
  return plan;
}

result<log_cut> shared_history(storage::journal& journal, log_cut kept) {
  for (storage::shard_id shard{0}; shard.value < kept.last.size(); shard = shard.next()) {
    auto& last = kept.last[shard.value];
    const auto bounds = journal.bounds(shard);
    for (auto index = std::min(last, bounds.last); index >= bounds.first && index.value > 0; --index.value) {
      BV_ASSIGN(const auto position, read_position(journal, shard, index));
      if (position.stamp == timestamp{}) continue;
      if (position.stamp <= kept.time) break;
      last.value = index.value - 1;
    }
  }
  return kept;
}

}  // namespace bv::runtime::region
