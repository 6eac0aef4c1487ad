#include "protocols/mqtt/domain/broker/retained_reader.hpp"

#include <algorithm>

#include "base/mutation.hpp"
#include "protocols/mqtt/domain/rules/stored_rows.hpp"
#include "runtime/partial/deferred_reads.hpp"

namespace bv::mqtt {
namespace {

/// Of one call of read().
constexpr std::size_t retained_page_bytes_max = std::size_t{256} << 10U, examined_rows_max = 2048, seeks_max = 16;
/// After so many topics in a row that do not match, a seek is cheaper.
constexpr std::size_t misses_before_seek = 16;

}  // namespace

std::string next_candidate(std::string_view filter, std::string_view topic) {
  topic_levels wanted(filter), given(topic);
  while (!given.done()) {
    std::string parent(topic.substr(0, topic.size() - given.rest().size()));
    const bool is_too_deep = wanted.done();
    const auto level = wanted.next(), name = given.next();
    if (level == "#") break;
    if (!is_too_deep && (level == "+" || level == name)) continue;
    for (const auto* const end : {"", "/"})
      if (auto candidate = std::string(parent).append(level).append(end); !is_too_deep && candidate > topic)
        return candidate;
    if (parent.empty()) break;
    ++parent.back();
    return parent;
  }
  return std::string(topic) + '\0';
}

retained_reader::retained_reader(const server_environment& env, std::string_view tenant, const partition_links& links)
    : env_(env),
      rows_(std::dynamic_pointer_cast<const runtime::served_projection>(env.rows)),
      key_prefix_(row_key::prefix_of(entity_key::trusted(tenant, broker_type, broker_id)) + row_key::retained({})),
      links_(links),
      callbacks_(env.post) {}

bool retained_reader::is_empty() const {
  const auto& store = main_store();
  return !store.is_partitioned() && store.retained().empty() && (!store.rows() || store.rows()->retained == 0);
}

bool retained_reader::is_ready() const {
  const auto& store = main_store();
  return !store.rows() || mutated("mqtt-retained-read-early") ||
         (!store.is_partitioned() && store.retained().empty() && rows_->is_current());
}

void retained_reader::when_ready(std::function<void()> done) {
  waiting_.push_back(std::move(done));
  // Later, so that the subscriptions of one event share a round, and because a round reads events.
  if (phase_ == phase::idle) {
    phase_ = phase::asking;
    callbacks_.wrap([this] { begin_round(); })();
  }
}

void retained_reader::when_received(std::uint64_t sequence, completion done) {
  main_store().has_received(sequence) ? done({}) : void(unreceived_.emplace(sequence, std::move(done)));
}

void retained_reader::begin_round() {
  std::ranges::move(std::exchange(waiting_, {}), std::back_inserter(in_round_));
  phase_ = in_round_.empty() ? phase::idle : phase::asking;
  if (phase_ == phase::idle) return;
  awaited_.clear();
  if (!main_store().is_partitioned()) {
    phase_ = phase::awaiting_relay;
    return advance(false);
  }
  const auto models = std::make_shared<const std::vector<const runtime::served_projection*>>(1, rows_.get());
  rows_->when_current(models, callbacks_.wrap([this](const result<void>& current) {
    phase_ = current ? phase::reading_logs : phase::failed;
    for (const auto& link : links_) awaited_.push_back(link->follower().log_end().value);
    if (current) read_logs();
  }));
}

void retained_reader::read_logs() {
  const auto is_behind = [this](std::size_t partition) {
    return !links_[partition]->loaded() || links_[partition]->follower().offset().value < awaited_[partition];
  };
  bool is_current = true;
  for (std::size_t partition = 0; partition < awaited_.size(); ++partition) {
    if (is_behind(partition)) links_[partition]->follower().read();
    is_current = is_current && !is_behind(partition);
  }
  if (!is_current) return;
  for (std::size_t partition = 0; partition < awaited_.size(); ++partition)
    awaited_[partition] = partition == main_partition ? 0 : links_[partition]->store().last_retained();
  phase_ = phase::awaiting_relay;
  advance(false);
}

void retained_reader::advance(bool retries) {
  for (auto next = unreceived_.begin(); next != unreceived_.end();)
    if (main_store().has_received(next->first))
      unreceived_.extract(next++).mapped()({});
    else
      next = unreceived_.lower_bound(first_number_of(partition_of(next->first) + 1));
  if (retries && phase_ == phase::failed) return begin_round();
  if (retries && phase_ == phase::reading_logs) return read_logs();
  const auto is_received = [this](std::uint64_t sequence) {
    return sequence == 0 || main_store().has_received(sequence);
  };
  if (phase_ == phase::awaiting_relay && main_store().retained().empty() && std::ranges::all_of(awaited_, is_received))
    await_read_model();
}

void retained_reader::await_read_model() {
  phase_ = phase::asking;
  rows_->when_level(callbacks_.wrap([this](const result<void>& level) {
    if (!level) return void(phase_ = phase::failed);
    for (const auto& done : std::exchange(in_round_, {})) done();
    begin_round();
  }));
}

result<void> retained_reader::scan(
    std::string_view from, std::string_view until,
    const std::function<bool(std::string_view, const std::function<broker::sequenced()>&)>& visit) const {
  if (!main_store().rows()) {
    const auto& retained = main_store().retained();
    for (auto next = retained.lower_bound(from); next != retained.end() && next->first < until; ++next)
      if (!visit(next->first, [&] { return next->second; })) break;
    return {};
  }
  return rows_->scan(bytes(key_prefix_).append(from), bytes(key_prefix_).append(until), false,
                     [&](bytes_view key, bytes_view value) {
                       return visit(key.substr(key_prefix_.size()), [value] {
                         broker::sequenced message;
                         return broker::decode(value, message) ? message : broker::sequenced{};
                       });
                     });
}

std::optional<std::vector<broker::sequenced>> retained_reader::read(std::string_view filter,
                                                                    const std::shared_ptr<retained_cursor>& cursor,
                                                                    const std::function<void()>& wake) {
  if (cursor->is_fetching) return std::nullopt;
  const auto prefix = literal_prefix(filter);
  // No topic has the byte 0xFF, and `a/#` also matches `a`.
  const auto until = std::string(prefix) + (prefix.size() == filter.size() ? '\0' : prefix.empty() ? '\xFF' : '0');
  auto from = std::max(cursor->from, std::string(prefix));
  std::vector<broker::sequenced> found;
  std::size_t size = 0, examined = 0;
  bool has_stopped = true;
  const remote_row_scope reads(cursor->fetched, true);
  const auto has_room = [&] { return size < retained_page_bytes_max && examined < examined_rows_max; };
  for (std::size_t seeks = 0; has_stopped && has_room() && seeks < seeks_max && from < until; ++seeks) {
    std::size_t misses = 0;
    has_stopped = false;
    const auto visit = [&](std::string_view topic, const std::function<broker::sequenced()>& get) {
      ++examined;
      misses = matches(filter, topic) ? 0 : misses + 1;
      if (misses == 0) size += size_bytes(found.emplace_back(get()));
      has_stopped = misses >= misses_before_seek || !has_room();
      if (has_stopped) from = misses == 0 ? std::string(topic) + '\0' : next_candidate(filter, topic);
      return !has_stopped;
    };
    if (runtime::without_waiting([&] { return scan(std::string(from), until, visit); })) continue;
    cursor->is_fetching = reads.is_pending();
    if (!cursor->is_fetching) cursor->fetched.reset();
    if (cursor->is_fetching)
      cursor->fetched->fetch(callbacks_.wrap([cursor, wake](const result<void>& outcome) {
        cursor->is_fetching = false;
        outcome ? wake() : cursor->fetched.reset();
      }));
    return std::nullopt;
  }
  cursor->fetched.reset();
  cursor->at_end = !has_stopped || from >= until;
  cursor->from = std::move(from);
  return found;
}

}  // namespace bv::mqtt
