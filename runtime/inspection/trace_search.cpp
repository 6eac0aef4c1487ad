// Traces have no index: one would cost every command a write, for a question that a person asks now and then. But the
// events of a trace lie close together in time, and each shard's log is in the order of time. So the search finds a
// moment in every log by bisection, and reads away from it to both sides, always where it has got least far, until the
// logs or its allowance end:
//
//              from          near          until
//   shard 0  ····|◄────────────┼──────────────►|····
//   shard 1  ··◄─|─────────────┼───────────────|►···
//
// A trace id stands in a batch as text, so only batches that have that text are decoded.
#include "runtime/inspection/trace_search.hpp"

#include <algorithm>
#include <cstring>
#include <tuple>
#include <utility>

#include "base/schema/json/envelope.hpp"
#include "storage/batch.hpp"

namespace bv::runtime {
namespace {

constexpr std::size_t step_size_bytes = std::size_t{64} << 10;
/// What it takes to get at a batch at all, as if it had so many bytes more.
constexpr std::size_t batch_toll_bytes = 1024;
/// Enough to get past a few control batches, which have no time.
constexpr std::size_t probe_size_bytes = 512;

/// Where the search stands in one shard, on one side.
struct search_front {
  storage::shard_id shard;
  bool backwards = false;
  std::uint64_t first = 0, end = 0;  ///< the batches that are left
  timestamp reached;
  bool moved = false;
  std::uint64_t stride = 16;  ///< batches of the next step backwards
};

class trace_search {
 public:
  trace_search(storage::journal& journal, event_log& log, const trace_question& asked)
      : journal_(journal), log_(log), asked_(asked) {}

  result<trace_found> run() && {
    for (storage::shard_id shard{0}; shard.value < log_.shard_count(); shard = shard.next())
      if (asked_.shards.empty() || std::ranges::count(asked_.shards, shard) > 0) BV_TRY(open_fronts(shard));
    while (true) {
      std::erase_if(fronts_, [](const search_front& one) { return one.first >= one.end; });
      const auto nearest = std::ranges::min_element(fronts_, {}, [this](const search_front& one) {
        return std::pair(one.moved, one.backwards ? asked_.near - one.reached : one.reached - asked_.near);
      });
      // Each front moves once in any case: else who asks on from where this ends might get no further.
      const bool enough = spent_bytes_ >= asked_.read_bytes_max || found_.events.size() >= asked_.events_max;
      if (nearest == fronts_.end() || (enough && nearest->moved)) break;
      BV_TRY(step(*nearest));
    }
    for (const auto& one : fronts_)
      if (one.backwards)
        found_.from = std::max(found_.from.value_or(one.reached), one.reached);
      else
        found_.until = std::min(found_.until.value_or(one.reached), one.reached);
    std::ranges::sort(found_.events, {},
                      [](const logged_event& one) { return std::tie(one.at, one.shard, one.offset); });
    return std::move(found_);
  }

 private:
  result<void> open_fronts(storage::shard_id shard) {
    const auto bounds = journal_.bounds(shard);
    auto low = bounds.first.value, high = bounds.last.value + 1;
    while (low < high) {
      const auto middle = low + (high - low) / 2;
      BV_ASSIGN(const auto written, written_from(shard, middle));
      if (written < asked_.near)
        low = middle + 1;
      else
        high = middle;
    }
    fronts_.push_back({shard, true, bounds.first.value, low, asked_.near});
    fronts_.push_back({shard, false, low, bounds.last.value + 1, asked_.near});
    return {};
  }

  /// 0 among control batches. That may move the search's beginning, which costs time and loses nothing.
  result<timestamp> written_from(storage::shard_id shard, std::uint64_t index) {
    BV_ASSIGN(const auto entries, journal_.read(shard, storage::log_index{index}, probe_size_bytes));
    for (const auto& entry : entries) {
      BV_ASSIGN(const auto batch, storage::batch_reader::open(entry.data));
      if (!batch.is_control()) return batch.written_at();
    }
    return timestamp{};
  }

  /// The journal only reads forwards. So a step backwards guesses where to begin, and is taken anew if it falls short.
  result<void> step(search_front& front) {
    const auto from = front.backwards ? front.end - std::min(front.stride, front.end - front.first) : front.first;
    BV_ASSIGN(const auto entries, journal_.read(front.shard, storage::log_index{from}, step_size_bytes));
    for (const auto& entry : entries) spent_bytes_ += entry.data.size() + batch_toll_bytes;
    // If there is nothing, it was not committed, and has been taken back.
    const auto behind = entries.empty() ? front.end : entries.back().index.value + 1;
    front.stride = std::max<std::uint64_t>(1, entries.size() - entries.size() / 4);
    if (front.backwards && behind < front.end) return {};
    for (const auto& entry : entries)
      if (entry.index.value < front.end) BV_TRY(look_at(front, entry.data));
    const auto earliest =
        entries.empty() ? from : storage::batch_reader::open(entries.front().data)->first_index().value;
    if (front.backwards)
      front.end = std::max(earliest, front.first);
    else
      front.first = behind;
    front.moved = true;
    return {};
  }

  result<void> look_at(search_front& front, bytes_view data) {
    BV_ASSIGN(const auto batch, storage::batch_reader::open(data));
    if (batch.is_control()) return {};
    const auto written = batch.written_at();
    front.reached = front.backwards ? std::min(front.reached, written) : std::max(front.reached, written);
    if (batch.event_count() == 0 || !memmem(data.data(), data.size(), asked_.id.data(), asked_.id.size())) return {};
    return take(front.shard, batch);
  }

  /// From the event log, which knows what is committed.
  result<void> take(storage::shard_id shard, const storage::batch_reader& batch) {
    BV_ASSIGN(auto page, log_.read_kept(shard, storage::event_offset{batch.first_offset().value - 1}, 1, {}));
    for (auto& event : page.events) {
      spent_bytes_ += event.payload.size() + batch_toll_bytes;
      if (event.offset < batch.next_offset() && schema::trace_id_of(event.trace) == asked_.id && asked_.shown(event))
        found_.events.push_back(std::move(event));
    }
    return {};
  }

  storage::journal& journal_;
  event_log& log_;
  const trace_question& asked_;
  std::vector<search_front> fronts_;
  std::size_t spent_bytes_ = 0;
  trace_found found_;
};

}  // namespace

result<trace_found> search_trace(storage::journal& journal, event_log& log, const trace_question& asked) {
  return trace_search(journal, log, asked).run();
}

}  // namespace bv::runtime
