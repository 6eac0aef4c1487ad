#include "runtime/region/merge/importer.hpp"

#include <algorithm>
#include <utility>

#include "base/assert.hpp"
#include "runtime/entities/decided_events.hpp"
#include "runtime/handler_fault.hpp"
#include "runtime/refusal.hpp"
#include "runtime/shard_of.hpp"

namespace bv::runtime::region {

void importer::send() {
  while (!paused_ && window_.size() < window_records_max && window_bytes_ < window_bytes_max) {
    auto next = source_.next(taken_);
    if (!next) break;
    taken_ = next->position;
    auto request = import_request(next->record, source_.kind);
    BV_ASSERT(request.has_value(), "an import record has the address of a stored record");
    window_bytes_ += request->command.size();
    begin(window_.emplace_back(slot{*std::move(next), *std::move(request)}));
  }
  if (window_.empty()) search_.reset();
}

importer::slot& importer::slot_at(std::uint64_t position) {
  return *std::ranges::lower_bound(window_, position, {}, &slot::position);
}

void importer::begin(slot& entry) {
  ++in_flight_;
  entry.request.link = {.id = random_.next() | 1U};
  const auto now = env_.time.now();
  if (is_command(entry.record) || now < entry.record.at + search_age) return send(entry);
  env_.primary.ask({.entity = entry.request.entity,
                    .command = encode_decided({}, 0),
                    .from = {.source = origin::node},
                    .deadline = now + import_timeout},
                   env_.executor.bind<result<receipt>>(std::bind_front(&importer::on_version, this, entry.position)));
}

void importer::on_version(std::uint64_t position, const result<receipt>& response) {
  if (!response) return on_response(position, response);
  auto& entry = slot_at(position);
  const auto& entity = entry.request.entity;
  if (!env_.calls || env_.events.holds(shard_of(entity, env_.events.shard_count())))
    return on_searched(position, *response, search_.contains(entity, entry.record, response->version, entry.searched));
  search_.ask_replica(
      *env_.calls, entity, entry.record, response->version,
      env_.executor.bind<result<bool>>(std::bind_front(&importer::on_searched, this, position, *response)));
}

void importer::on_searched(std::uint64_t position, const receipt& version, const result<bool>& imported) {
  if (!imported) return on_response(position, failure(imported.error()));
  *imported ? on_response(position, version) : send(slot_at(position));
}

void importer::send(slot& entry) {
  for (const auto& earlier : window_) {
    if (&earlier == &entry) break;
    if (!earlier.finished && earlier.request.entity == entry.request.entity)
      entry.request.link.after = earlier.request.link.id;
  }
  entry.request.deadline = env_.time.now() + import_timeout;
  env_.primary.ask(entry.request,
                   env_.executor.bind<result<receipt>>(std::bind_front(&importer::on_response, this, entry.position)));
}

void importer::on_response(std::uint64_t position, const result<receipt>& response) {
  --in_flight_;
  auto& entry = slot_at(position);
  entry.finished = response || on_failure(entry, response.error());
  paused_ = paused_ || !entry.finished;
  if (paused_ && in_flight_ == 0) env_.executor.post_after(retry_delay, [this] { retry(); });
  advance();
}

/// Returns whether the record is finished.
bool importer::on_failure(const slot& entry, const error& why) {
  // A record that came from an outbox first, and from a backlog now, has one ID and two body hashes.
  if (why.code == "command_id_reused") return true;
  const bool is_permanent = is_refusal(why.kind) || is_handler_fault(why);
  // An unreachable primary is normal here, and the region's status reports it.
  if (!is_permanent && why.kind != error_kind::internal) return false;
  const bool is_dropped = why.code == "entity_deleted" || (is_command(entry.record) && is_refusal(why.kind));
  const bool is_finished = is_dropped || (is_permanent && source_.set_aside(entry));
  std::string outcome = is_finished ? "set aside" : "retried";
  if (is_dropped) outcome = "dropped";
  if (const auto report = outcome + why.code; std::exchange(reported_, report) != report)
    env_.notes(
        {.level = is_dropped ? note_level::info : note_level::warning,
         .message = "the primary region has not imported mergeable events, which are " + outcome + ": " + describe(why),
         .entity = entry.request.entity.text()});
  return is_finished;
}

void importer::advance() {
  std::uint64_t through = 0;
  for (; !window_.empty() && window_.front().finished; window_.pop_front()) {
    through = window_.front().position;
    window_bytes_ -= window_.front().request.command.size();
  }
  if (through == 0) return;
  if (window_.empty()) reported_.clear();
  source_.on_imported(through);
  send();
}

void importer::retry() {
  paused_ = false;
  const auto elsewhere = source_.imported_elsewhere();
  for (auto& entry : window_) {
    entry.finished = entry.finished || entry.position <= elsewhere;
    if (!entry.finished) begin(entry);
  }
  advance();
  send();
}

}  // namespace bv::runtime::region
