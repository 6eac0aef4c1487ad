#include "actors/devices/telemetry/contracts/write_queue.hpp"

#include <algorithm>
#include <bitvelocity/mutation.hpp>
#include <deque>
#include <mutex>
#include <optional>
#include <utility>

#include "actors/devices/telemetry/contracts/partition.hpp"

namespace bv::telemetry {
namespace {

/// Together, the two keep a command well below the node's limit of 1 MiB.
constexpr std::size_t part_bytes_max = std::size_t{256} << 10, counts_per_part_max = 256;
constexpr std::size_t counted_reasons_max = 4096;
/// What an entry or a count is assumed to take besides its points.
constexpr std::size_t entry_overhead_bytes = 128, count_bytes = 512;
constexpr int attempts_max = 4;
/// Later attempts do not ask for conflicts, so that concurrent writers cannot use up all attempts.
constexpr int attempts_with_conflicts = 2;
constexpr std::size_t counted_series_bytes_max = 128;

/// Cuts UTF-8 before a character, not within one.
std::string cut_text(std::string text, std::size_t size_bytes_max) {
  if (text.size() <= size_bytes_max) return text;
  while (size_bytes_max > 0 && (static_cast<unsigned char>(text[size_bytes_max]) & 0xc0) == 0x80) --size_bytes_max;
  text.resize(size_bytes_max);
  return text;
}

/// The command may or may not have been executed. That does not matter, because a repeated point is stored once.
bool leader_changed(const error& why) { return why.code == "leadership_lost" || why.code == "link_lost"; }

/// From a leader of this version while an earlier one is a member, or from a leader of that version.
bool lacks_details(const error& why) { return why.code == "details_unsupported" || why.code == "unknown_member"; }

/// The batch as version 0.3 stores it. Empty if it depends on a setting that that version does not have.
std::optional<bytes> without_details(bytes_view batch) {
  chunk_writer plain;
  for (batch_reader in(batch); in.next_section();)
    for (batch_point point; in.next(point);) {
      if (point.details.replaces || exact_text(point.details.exact)) return std::nullopt;
      plain.add(in.device(), point.series, point.at_ms, point.value);
    }
  return plain.finish();
}

}  // namespace

void point_set::add(unsigned partition, std::string_view device, std::string_view series, std::int64_t at_ms,
                    double value, const point_details& details) {
  if (full_bytes_ > write_queue::queued_bytes_max) return;
  auto& writer = writers_[partition];
  if (!writer) writer = std::make_unique<chunk_writer>();
  writer->add(device, series, at_ms, value, details);
  ++outcome_.accepted;
  if (writer->size_bytes() >= part_bytes_max)
    full_bytes_ += full_.emplace_back(finish(partition, *writer)).batch.size();
}

point_set::part point_set::finish(unsigned partition, chunk_writer& writer) {
  const bool has_details = writer.has_details();
  return {partition, writer.finish(), {}, has_details};
}

void point_set::reject(point_rejection rejection, bool counted) {
  ++outcome_.rejected;
  rejection.series = cut_text(std::move(rejection.series), counted_series_bytes_max);
  if (outcome_.examples.size() < write_outcome::examples_max) outcome_.examples.push_back(rejection);
  if (counted) count(std::move(rejection));
}

void point_set::count(point_rejection rejection) {
  constexpr std::size_t code_bytes_max = 40, message_bytes_max = 200;
  rejection.series = cut_text(std::move(rejection.series), counted_series_bytes_max);
  std::pair reason{rejection.device, cut_text(std::move(rejection.code), code_bytes_max)};
  if (counts_.size() == counted_reasons_max && !counts_.contains(reason)) return;
  rejection.code = reason.second;
  rejection.message = cut_text(std::move(rejection.message), message_bytes_max);
  auto& total = counts_[std::move(reason)];
  total = {total.count + 1, std::move(rejection)};
}

std::size_t point_set::size_bytes() const {
  auto size = full_bytes_;
  for (const auto& writer : writers_) size += writer ? writer->size_bytes() : 0;
  return size;
}

result<void> point_set::check_size() const {
  if (full_bytes_ <= write_queue::queued_bytes_max) return {};
  return failure(error_kind::too_large, "payload_too_large",
                 "with the names of their series, the points take more than 64 MiB; split the batch");
}

std::vector<point_set::part> point_set::take_parts() {
  auto parts = std::move(full_);
  std::array<std::optional<std::size_t>, partition_count> last;
  for (unsigned partition = 0; partition < partition_count; ++partition) {
    if (!writers_[partition] || writers_[partition]->size_bytes() == 0) continue;
    last[partition] = parts.size();
    parts.push_back(finish(partition, *writers_[partition]));
  }
  for (auto& [reason, total] : counts_) {
    const auto partition = partition_of(reason.first);
    if (!last[partition] || parts[*last[partition]].rejections.size() == counts_per_part_max) {
      last[partition] = parts.size();
      parts.push_back({partition});
    }
    parts[*last[partition]].rejections.push_back(std::move(total));
  }
  return parts;
}

/// Guarded by the lanes' mutex.
struct write_queue::request {
  std::size_t unanswered = 0;
  result<write_outcome> outcome;
  write_handler done;
};

struct write_queue::entry {
  std::shared_ptr<request> from;
  point_set::part part;
  int attempts = 0;

  [[nodiscard]] std::size_t size_bytes() const {
    return entry_overhead_bytes + part.batch.size() + count_bytes * part.rejections.size();
  }
};

struct write_queue::lanes : std::enable_shared_from_this<lanes> {
  explicit lanes(runtime::gateway& gateway) : entities(gateway) {}

  void send_next(const entity_key& partition);
  void on_response(const entity_key& partition, std::vector<entry>& sent, const result<runtime::receipt>& response);
  /// The entries that replace one with points that were not admitted. `position` counts the points of the
  /// command.
  static std::vector<entry> without_refused(const entry& refused, const admission& admitted, std::size_t& position);

  runtime::gateway& entities;
  std::mutex mutex;
  /// A partition is here while it has a command in flight.
  std::map<entity_key, std::deque<entry>> waiting;
  std::size_t queued_bytes = 0;  ///< waiting or in flight
};

void write_queue::lanes::send_next(const entity_key& partition) {
  const auto sent = std::make_shared<std::vector<entry>>();
  {
    const std::lock_guard lock(mutex);
    const auto lane = waiting.find(partition);
    auto& entries = lane->second;
    if (entries.empty()) return void(waiting.erase(lane));
    // A retry takes no newer entries along. One of those could be refused too, until the others have no attempt left.
    const auto attempts = entries.front().attempts;
    for (std::size_t size_bytes = 0;
         !entries.empty() && entries.front().attempts == attempts && size_bytes < part_bytes_max; entries.pop_front())
      size_bytes += sent->emplace_back(std::move(entries.front())).size_bytes();
  }
  partition::append merged{.reports_conflicts = sent->front().attempts < attempts_with_conflicts};
  bool has_details = false;
  for (const auto& one : *sent) {
    has_details = has_details || one.part.has_details;
    merged.batch += one.part.batch;
    for (const auto& [count, last] : one.part.rejections)
      merged.rejections.push_back({last.device, last.code, count, {}, last.series, last.message});
  }
  runtime::command_request append;
  append.entity = partition;
  const auto unencoded = has_details ? partition::command(partition::append_detailed{std::move(merged)})
                                     : partition::command(std::move(merged));
  append.command = partition::contract::encode(unencoded);
  append.from.source = runtime::origin::node;
  entities.ask(std::move(append),
               [self = shared_from_this(), partition, sent](const result<runtime::receipt>& response) {
                 self->on_response(partition, *sent, response);
               });
}

std::vector<write_queue::entry> write_queue::lanes::without_refused(const entry& refused, const admission& admitted,
                                                                    std::size_t& position) {
  point_set kept;
  const auto ignore = [&](std::string_view device, std::string_view series) {
    ++kept.outcome_.ignored;
    kept.count({std::string(device), std::string(series), "point_conflict",
                "its time already has another value, which stays; see [ingestion] duplicates"});
  };
  for (batch_reader in(refused.part.batch); in.next_section();)
    for (batch_point point; in.next(point); ++position) {
      const auto reject = [&](const char* code, const char* message) {
        kept.reject({std::string(in.device()), std::string(point.series), code, message}, true);
      };
      if (point.at_ms < admitted.oldest_ms)
        reject("point_too_old", "points of that time have already expired");
      else if (!admitted.admits(in.device(), point.series))
        reject("too_many_series",
               "the device or its partition has reached its limit of series; delete one, or raise [telemetry] "
               "series_per_device_max");
      else if (std::ranges::binary_search(admitted.conflicts, position))
        ignore(in.device(), point.series);
      else
        kept.add(refused.part.partition, in.device(), point.series, point.at_ms, point.value, point.details);
    }
  std::vector<entry> entries;
  for (auto& part : kept.take_parts()) entries.push_back({refused.from, std::move(part), refused.attempts});
  if (!refused.part.rejections.empty())
    entries.push_back({refused.from, {refused.part.partition, {}, refused.part.rejections}, refused.attempts});
  refused.from->unanswered += entries.size();
  if (auto& outcome = refused.from->outcome) {
    outcome->accepted -= kept.outcome_.rejected;
    outcome->ignored += kept.outcome_.ignored;
    outcome->rejected += kept.outcome_.rejected;
    for (auto& example : kept.outcome_.examples)
      if (outcome->examples.size() < write_outcome::examples_max) outcome->examples.push_back(std::move(example));
  }
  return entries;
}

void write_queue::lanes::on_response(const entity_key& partition, std::vector<entry>& sent,
                                     const result<runtime::receipt>& response) {
  const bool refused = !response && response.error().code == "points_not_admitted";
  const bool uncertain = !response && leader_changed(response.error());
  const auto admitted = refused ? admission::parse(response.error().context) : admission{};
  std::vector<std::shared_ptr<request>> finished;
  {
    const std::lock_guard lock(mutex);
    std::vector<entry> again;
    const bool is_too_new = !response && lacks_details(response.error()) &&
                            std::ranges::any_of(sent, [](const entry& one) { return one.part.has_details; });
    std::size_t position = 0;
    for (auto& one : sent) {
      queued_bytes -= one.size_bytes();
      if (auto plain = is_too_new ? without_details(one.part.batch) : std::nullopt) {
        one.part.batch = *std::move(plain);
        one.part.has_details = false;
        again.push_back(std::move(one));
        continue;
      }
      const bool retries = ++one.attempts < attempts_max;
      if (retries && uncertain && !mutated("uncertain-points-acknowledged")) {
        one.part.rejections.clear();  // unlike points, they would be counted twice
        again.push_back(std::move(one));
        continue;
      }
      if (retries && refused)
        std::ranges::move(without_refused(one, admitted, position), std::back_inserter(again));
      else if (is_too_new)
        one.from->outcome = failure(error_kind::unavailable, "cluster_upgrading",
                                    "text and corrections are stored only after every node is upgraded");
      else if (refused)
        one.from->outcome = failure(
            {error_kind::overloaded, "overloaded", "many series are being added at once; retry shortly", {}, 100});
      else if (!response && !(uncertain && retries))
        one.from->outcome = failure(response.error());
      if (--one.from->unanswered == 0) finished.push_back(std::move(one.from));
    }
    for (const auto& one : again) queued_bytes += one.size_bytes();
    auto& lane = waiting.at(partition);
    lane.insert(lane.begin(), std::make_move_iterator(again.begin()), std::make_move_iterator(again.end()));
  }
  for (const auto& one : finished) one->done(std::move(one->outcome));
  send_next(partition);
}

write_queue::write_queue(runtime::gateway& entities) : lanes_(std::make_shared<lanes>(entities)) {}

void write_queue::write(std::string_view tenant, point_set points, write_handler done) const {
  auto parts = points.take_parts();
  if (parts.empty()) return done(std::move(points.outcome_));
  std::vector<entity_key> idle;
  std::unique_lock lock(lanes_->mutex);
  if (lanes_->queued_bytes >= queued_bytes_max) {
    lock.unlock();
    return done(
        failure({error_kind::overloaded, "overloaded", "too many points wait to be stored; retry shortly", {}, 100}));
  }
  const auto from = std::make_shared<request>(request{parts.size(), std::move(points.outcome_), std::move(done)});
  for (auto& part : parts) {
    const auto [lane, was_idle] = lanes_->waiting.try_emplace(partition_key(tenant, part.partition));
    if (was_idle) idle.push_back(lane->first);
    lanes_->queued_bytes += lane->second.emplace_back(entry{from, std::move(part)}).size_bytes();
  }
  lock.unlock();
  for (const auto& partition : idle) lanes_->send_next(partition);
}

}  // namespace bv::telemetry
