// The read model of the series store; rules/rows.hpp lists its rows.
//
// It tolerates retention. A dropped batch is followed by the seal that holds its points, and a seal clears the open
// batches whether or not they were seen. Rejection counts are totals, which each seal repeats.
#include <algorithm>
#include <bitvelocity/mutation.hpp>
#include <map>
#include <type_traits>

#include "actors/devices/telemetry/rules/changes.hpp"
#include "actors/devices/telemetry/telemetry.hpp"

namespace bv::telemetry {
namespace {

/// Small batches share a row up to this size.
constexpr std::size_t open_page_bytes = 4096;
/// A smaller row is re-encoded with the added entries. A larger one gets another block.
constexpr std::size_t merged_row_bytes_max = 512;
/// Each seal adds another part of the same buckets, so a row of roll-ups is also re-encoded at this many blocks.
constexpr std::size_t roll_up_blocks_max = 8;

template <class Entry>
bool needs_merging(bytes_view row) {
  if (row.size() < merged_row_bytes_max) return true;
  if (!std::is_same_v<Entry, bucket>) return false;
  std::size_t blocks = 0;
  for (storage::decoder in(row); in.ok && !in.rest.empty(); ++blocks) in.prefixed();
  return blocks >= roll_up_blocks_max;
}

/// Applies one event to the rows of its partition.
class partition_writer {
 public:
  partition_writer(const runtime::logged_event& logged, runtime::projection_rows& rows)
      : logged_(logged), rows_(rows), keys_(logged.entity) {}

  result<void> operator()(const partition::appended& evt) {
    put_totals(evt.rejections);
    if (evt.batch.empty()) return {};
    BV_TRY(load_partition());
    BV_ASSIGN(auto page, evt.batch.size() < open_page_bytes ? rows_.get(keys_.open_page(partition_.open_page))
                                                            : std::optional<bytes>{});
    if (!page || page->size() + evt.batch.size() > open_page_bytes) {
      page.emplace();
      ++partition_.open_page;
      rows_.put(keys_.partition(), partition_.encoded());
    }
    rows_.put(keys_.open_page(partition_.open_page), std::move(page->append(evt.batch)));
    return {};
  }

  // A write may end between the events of a seal. They wait for its last one, so that queries see all of it or nothing.
  result<void> operator()(const partition::points_sealed&) { return postpone(); }
  result<void> operator()(const partition::minutes_sealed&) { return postpone(); }

  result<void> operator()(const partition::hours_sealed& evt) {
    BV_TRY(load_partition());
    partition_.seals = evt.number;
    partition_.horizons = evt.horizons;
    for (const auto& kind : all_tiers) BV_TRY(expire(kind));
    BV_TRY(erase(evt.erased));
    BV_ASSIGN(const auto dense, take_postponed<partition::points_sealed>());
    BV_ASSIGN(const auto minutes, take_postponed<partition::minutes_sealed>());
    BV_TRY(add_blocks<sample>(dense_tier, dense.points));
    BV_TRY(add_blocks<sample>(sparse_tier, minutes.sparse_points));
    BV_TRY(add_blocks<bucket>(minute_tier, minutes.minutes));
    BV_TRY(add_blocks<bucket>(hour_tier, evt.hours));
    for (; partition_.open_page > 0; --partition_.open_page) rows_.remove(keys_.open_page(partition_.open_page));
    put_totals(evt.rejections);
    rows_.put(keys_.partition(), partition_.encoded());
    return {};
  }

  result<void> operator()(const partition::series_added& evt) {
    for (const auto& series : evt.series) {
      bytes number;
      storage::put_varint(number, series.number);
      rows_.put(keys_.series(series.device, series.name), std::move(number));
    }
    return {};
  }

  // The blocks can no longer be found, and expire at their usual time.
  result<void> operator()(const partition::series_removed& evt) {
    for (const auto& series : evt.series) rows_.remove(keys_.series(series.device, series.name));
    return {};
  }

  // The seal before it has erased the points.
  result<void> operator()(const partition::range_deleted&) { return {}; }

 private:
  result<void> load_partition() {
    BV_ASSIGN(const auto row, rows_.get(keys_.partition()));
    partition_ = partition_row::from(row);
    return {};
  }

  result<void> postpone() {
    rows_.put(keys_.unfinished(logged_.ordinal), logged_.payload);
    return {};
  }

  /// An empty event if the seal had none, or retention has dropped it.
  template <class Event>
  result<Event> take_postponed() {
    partition::event evt = Event{};
    const auto key = keys_.unfinished(static_cast<std::uint16_t>(evt.index()));
    BV_ASSIGN(const auto payload, rows_.get(key));
    if (!payload) return Event{};
    rows_.remove(key);
    BV_TRY(partition::contract::decode(*payload, evt));
    return std::get<Event>(std::move(evt));
  }

  void put_totals(const std::vector<partition::rejected_points>& totals) {
    for (const auto& total : totals) {
      auto key = keys_.rejection(total.device, total.code);
      total.count == 0 ? rows_.remove(std::move(key)) : rows_.put(std::move(key), encode(total));
    }
  }

  [[nodiscard]] std::int64_t first_kept_window(const tier& kind) const {
    return partition_.horizons.*kind.horizon_ms / kind.window_ms;
  }

  result<void> expire(const tier& kind) {
    auto& windows = partition_.windows[kind.index];
    for (; windows.first < std::min(first_kept_window(kind), windows.end); ++windows.first) {
      BV_ASSIGN(const auto numbers, rows_.get(keys_.expiry(kind, windows.first)));
      if (!numbers) continue;
      for (storage::decoder in(*numbers); in.ok && !in.rest.empty();)
        rows_.remove(keys_.blocks(kind, static_cast<std::uint32_t>(in.varint()), windows.first));
      rows_.remove(keys_.expiry(kind, windows.first));
    }
    return {};
  }

  result<void> erase(bytes_view erasures) {
    for (storage::decoder in(erasures); in.ok && !in.rest.empty();) {
      const auto series = static_cast<std::uint32_t>(in.varint());
      const auto erased = erased_times::from(in.prefixed());
      for (const auto& kind : point_tiers) BV_TRY(erase_in<sample>(kind, series, erased));
      if (mutated("erased-roll-up-stays")) continue;
      for (const auto& kind : {minute_tier, hour_tier}) BV_TRY(erase_in<bucket>(kind, series, erased));
    }
    return {};
  }

  /// Rewrites each row that a range overlaps, once.
  template <class Entry>
  result<void> erase_in(const tier& kind, std::uint32_t series, const erased_times& erased) {
    const auto& windows = partition_.windows[kind.index];
    const auto window_ns = kind.window_ms * ns_per_ms;
    auto window = windows.first;
    for (const auto& range : erased.ranges)
      for (window = std::max(window, range.from_ns / window_ns);
           window < windows.end && window * window_ns < range.until_ns; ++window) {
        auto key = keys_.blocks(kind, series, window);
        BV_ASSIGN(const auto row, rows_.get(key));
        if (!row) continue;
        bytes kept;
        BV_TRY(for_each_block<Entry>(*row, [&](std::vector<Entry>& entries) {
          erased.remove_from(entries, kind);
          if (!entries.empty()) storage::put_prefixed(kept, encode_block(entries));
        }));
        kept.empty() ? rows_.remove(std::move(key)) : rows_.put(std::move(key), std::move(kept));
      }
    return {};
  }

  template <class Entry>
  result<void> add_blocks(const tier& kind, bytes_view blocks) {
    std::map<std::int64_t, bytes> new_rows;  // series numbers by window
    std::vector<Entry> entries;
    for (storage::decoder in(blocks); !in.rest.empty(); entries.clear()) {
      const auto series = static_cast<std::uint32_t>(in.varint());
      if (!decode_block(in.prefixed(), entries))
        return failure(error_kind::internal, "series_corrupt", "a sealed block cannot be decoded");
      for (auto first = entries.begin(); first != entries.end();) {
        const auto window = first->at_ms / kind.window_ms;
        const auto end =
            std::ranges::lower_bound(first, entries.end(), (window + 1) * kind.window_ms, {}, &Entry::at_ms);
        const std::span<const Entry> part(std::exchange(first, end), end);
        if (window < first_kept_window(kind)) continue;
        BV_ASSIGN(const bool is_new, add_to_row(keys_.blocks(kind, series, window), part));
        if (is_new) storage::put_varint(new_rows[window], series);
      }
    }
    for (const auto& [window, numbers] : new_rows) BV_TRY(note_for_expiry(kind, window, numbers));
    return {};
  }

  /// Returns whether the row is new.
  template <class Entry>
  result<bool> add_to_row(bytes key, std::span<const Entry> added) {
    BV_ASSIGN(auto stored, mutated("late-block-replaces-row") ? std::optional<bytes>{} : rows_.get(key));
    const bool is_new = !stored;
    auto row = std::move(stored).value_or(bytes{});
    std::vector<Entry> merged;
    if (!is_new && needs_merging<Entry>(row)) {
      BV_TRY(decode_row(std::exchange(row, {}), merged));
      merged.insert(merged.end(), added.begin(), added.end());
      normalize(merged);
      added = merged;
    }
    storage::put_prefixed(row, encode_block(added));
    rows_.put(std::move(key), std::move(row));
    return is_new;
  }

  result<void> note_for_expiry(const tier& kind, std::int64_t window, const bytes& numbers) {
    BV_ASSIGN(const auto before, rows_.get(keys_.expiry(kind, window)));
    rows_.put(keys_.expiry(kind, window), before.value_or(bytes{}) + numbers);
    auto& windows = partition_.windows[kind.index];
    if (windows.first == windows.end) windows = {window, window};
    windows = {std::min(windows.first, window), std::max(windows.end, window + 1)};
    return {};
  }

  const runtime::logged_event& logged_;
  runtime::projection_rows& rows_;
  const row_keys keys_;
  partition_row partition_;
};

class series_store final : public runtime::projection {
 public:
  std::string name() const override { return std::string(read_model_name); }
  std::uint32_t revision() const override { return 1; }
  std::vector<runtime::event_interest> interests() const override { return {{std::string(partition_type)}}; }
  runtime::event_order order() const override { return runtime::event_order::per_entity; }
  std::optional<runtime::per_shard_rows> per_shard() const override {
    const auto owner_of = [](bytes_view key) { return runtime::owner_in_key(key, 1, partition_type); };
    return runtime::per_shard_rows{.owner_of = owner_of, .compute = run_partition_query, .is_checked = false};
  }
  bool tolerates_retention() const override { return true; }
  // Readers compare the partition's row with its blocks, and the cache is not updated atomically.
  bool caches_rows() const override { return false; }

  result<void> apply(const runtime::logged_event& logged, runtime::projection_rows& rows) const override {
    partition::event evt;
    BV_TRY(partition::contract::decode(logged.payload, evt));
    return std::visit(partition_writer(logged, rows), evt);
  }
};

}  // namespace

std::unique_ptr<runtime::projection> make_series_store() { return std::make_unique<series_store>(); }

}  // namespace bv::telemetry
