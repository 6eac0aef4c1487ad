#include "runtime/shard_rows/gathered_view.hpp"

#include <algorithm>
#include <utility>

#include "runtime/shard_of.hpp"
#include "runtime/shard_rows/tagged_rows.hpp"

namespace bv::runtime {
namespace {

constexpr std::uint64_t row_response_bytes_max = std::uint64_t{4} << 20;
/// A scan that does not say how many rows it expects starts with these, and then asks for more each time.
constexpr std::uint64_t first_chunk_rows = 128, first_chunk_bytes = std::uint64_t{64} << 10;
/// Up to this many rows, the linked ones come with them: that is cheaper than a second call, though some are not used.
constexpr std::uint64_t linked_rows_max = 128;
constexpr std::uint64_t chunk_growth = 4, chunk_rows_max = 65'536;

error rows_are_moving(const std::string& model) {
  return {error_kind::unavailable,
          "projection_not_ready",
          "the rows of the read model '" + model + "' are moving between nodes; retry shortly",
          {},
          100};
}

/// A failed read must not pass for an absent row, even if the caller ignores the error.
template <class Value>
result<Value> reported_to_scope(result<Value> outcome) {
  auto* const scope = remote_row_scope::current();
  if (!outcome && scope != nullptr && !scope->failed && outcome.error().code != "not_in_memory")
    scope->failed = outcome.error();
  return outcome;
}

}  // namespace

template <class Read>
auto gathered_view::read_remote(const Read& read) const -> decltype(read(std::declval<fetched_rows&>())) {
  if (env_.calls == nullptr) return failure(rows_are_moving(env_.model));
  auto* const scope = remote_row_scope::current();
  if (scope != nullptr && scope->failed) return failure(*scope->failed);
  if (scope != nullptr) return read(results_of(*scope));
  return read(*std::make_shared<fetched_rows>(*env_.calls, env_.members, std::vector<storage::event_offset>()));
}

/// Merges the responses of several nodes in key order, and fetches the next rows of a node only when they are due.
class gathered_view::remote_scan {
 public:
  remote_scan(const gathered_view& view, const row_visitor& visit) : view_(view), visit_(visit) {}

  result<void> start(const row_request& request) {
    BV_TRY(add_streams(request));
    const auto complete = std::ranges::find_if(streams_, [](const stream& next) { return next.response->is_complete; });
    is_complete_ = complete != streams_.end() && !request.is_routed;
    if (is_complete_) streams_ = {*complete};
    return {};
  }

  /// One response has the rows of all shards, so the local ones must be left out.
  [[nodiscard]] bool is_complete() const { return is_complete_; }

  /// Visits the rows that precede `key`, or all. False if the visitor has stopped.
  result<bool> visit_before(std::optional<bytes_view> key) {
    while (true) {
      BV_TRY(refill());
      if (streams_.empty()) return true;
      auto& first = *std::ranges::min_element(streams_, [this](const stream& left, const stream& right) {
        return precedes(left.row().key, right.row().key);
      });
      const auto& row = first.row();
      if (key && !precedes(row.key, *key)) return true;
      ++first.index;
      if (!visit_(row.key, row.value)) return false;
    }
  }

 private:
  struct stream {
    std::shared_ptr<const row_request> request;
    std::shared_ptr<const row_response> response;
    std::size_t index = 0;

    [[nodiscard]] const storage::table_row& row() const { return response->rows[index]; }
    [[nodiscard]] bool is_used_up() const { return index == response->rows.size(); }
  };

  [[nodiscard]] bool precedes(bytes_view left, bytes_view right) const {
    return reverse_ ? left > right : left < right;
  }

  result<void> add_streams(const row_request& request) {
    reverse_ = request.reverse;
    BV_ASSIGN(const auto found, view_.read_remote([&](fetched_rows& results) { return results.read(request); }));
    const auto shared = std::make_shared<const row_request>(request);
    for (const auto& response : *found) streams_.push_back({shared, {found, &response}});
    return {};
  }

  result<void> refill() {
    while (true) {
      const auto found = std::ranges::find_if(streams_, &stream::is_used_up);
      if (found == streams_.end()) return {};
      const auto ended = std::move(*found);
      streams_.erase(found);
      if (ended.response->has_more && !ended.response->rows.empty()) BV_TRY(continue_after(ended));
    }
  }

  result<void> continue_after(const stream& ended) {
    auto request = *ended.request;
    const auto& last = ended.response->rows.back().key;
    if (reverse_)
      request.until = last;
    else
      request.from = last + '\0';
    request.wants_linked = false;
    request.shards = ended.response->shards;
    if (is_complete_) request.shards.resize(1);
    request.count = std::min(request.count * chunk_growth, chunk_rows_max);
    request.size_bytes_max = std::min(request.size_bytes_max * chunk_growth, row_response_bytes_max);
    const auto known = static_cast<std::ptrdiff_t>(streams_.size());
    BV_TRY(add_streams(request));
    const auto differs = [this](const stream& next) { return next.response->is_complete != is_complete_; };
    if (!request.is_routed && std::any_of(streams_.begin() + known, streams_.end(), differs))
      return failure(rows_are_moving(request.model));
    return {};
  }

  const gathered_view& view_;
  const row_visitor& visit_;
  std::vector<stream> streams_;
  bool reverse_ = false, is_complete_ = false;
};

gathered_view::gathered_view(environment env, std::shared_ptr<storage::table> table, std::vector<bool> ready,
                             const gathered_view* previous)
    : env_(std::move(env)), table_(std::move(table)), ready_(std::move(ready)) {
  bool has_lost_shard = false;
  for (std::size_t shard = 0; shard < ready_.size(); ++shard) {
    if (ready_[shard]) continue;
    remote_.push_back(static_cast<std::uint16_t>(shard));
    has_lost_shard = has_lost_shard || (previous != nullptr && previous->ready_[shard]);
  }
  if (has_lost_shard) *previous->is_retired_ = true;
  is_retired_ =
      previous != nullptr && !has_lost_shard ? previous->is_retired_ : std::make_shared<std::atomic<bool>>(false);
}

result<void> gathered_view::check_valid() const {
  return *is_retired_ ? failure(rows_are_moving(env_.model)) : result<void>();
}

bool gathered_view::has_rows_of(const entity_key& entity) const {
  return ready_[shard_of(entity, ready_.size()).value];
}

row_request gathered_view::request() const { return {.model = env_.model, .size_bytes_max = row_response_bytes_max}; }

fetched_rows& gathered_view::results_of(remote_row_scope& scope) const {
  if (!scope.results)
    scope.results = std::make_shared<fetched_rows>(
        *env_.calls, env_.members,
        scope.is_consistent ? ends_of(env_.log).offsets : std::vector<storage::event_offset>());
  return dynamic_cast<fetched_rows&>(*scope.results);
}

result<std::optional<bytes>> gathered_view::get_local(bytes_view key, const std::vector<bool>& shards) const {
  BV_ASSIGN(auto row, table_->get(key));
  BV_TRY(check_valid());
  if (!row || is_runtime_key(key)) return row;
  const auto tagged = split_tag(*row);
  if (!shards[tagged.shard]) return std::optional<bytes>();
  row->resize(tagged.value.size());
  return row;
}

/// A scan reads a snapshot, so it is right if no shard had left when it began.
result<void> gathered_view::scan_local(bytes_view from, bytes_view until, bool reverse, const std::vector<bool>& shards,
                                       const row_visitor& visit) const {
  bool has_begun = false;
  BV_TRY(table_->scan(from, until, reverse, [&](bytes_view key, bytes_view stored) {
    has_begun = has_begun || !*is_retired_;
    if (!has_begun || is_runtime_key(key)) return has_begun;
    const auto tagged = split_tag(stored);
    return !shards[tagged.shard] || visit(key, tagged.value);
  }));
  return has_begun ? result<void>() : check_valid();
}

result<std::optional<bytes>> gathered_view::get(bytes_view key) const { return reported_to_scope(get_anywhere(key)); }

result<std::optional<bytes>> gathered_view::get_anywhere(bytes_view key) const {
  const bool is_computed = key.starts_with(computed_key_prefix);
  if (!is_computed && (remote_.empty() || is_runtime_key(key))) return get_local(key, ready_);
  const auto shard = shard_of_key(env_.layout, key, ready_.size());
  if (!shard || ready_[*shard]) {
    if (is_computed) {
      BV_ASSIGN(auto value, env_.layout.compute(key.substr(computed_key_prefix.size()), env_.served));
      return std::optional(std::move(value));
    }
    BV_ASSIGN(auto row, get_local(key, ready_));
    if (row || shard) return row;
  }
  auto wanted = request();
  wanted.keys.push_back({bytes(key), shard});
  return read_remote([&](fetched_rows& results) { return results.get(std::move(wanted), remote_); });
}

void gathered_view::expect(bytes key) const {
  auto* const scope = remote_row_scope::current();
  if (remote_.empty() || scope == nullptr || env_.calls == nullptr) return;
  const auto shard = shard_of_key(env_.layout, key, ready_.size());
  if (!shard || !ready_[*shard]) results_of(*scope).expect(env_.model, {std::move(key), shard});
}

result<void> gathered_view::scan(bytes_view from, bytes_view until, bool reverse, std::size_t count_expected,
                                 const row_visitor& visit) const {
  if (remote_.empty() || !env_.layout.linked_key)
    return reported_to_scope(scan_anywhere(from, until, reverse, count_expected, visit));
  return reported_to_scope(scan_anywhere(from, until, reverse, count_expected, [&](bytes_view key, bytes_view value) {
    if (auto linked = env_.layout.linked_key(key, value); !linked.empty()) expect(std::move(linked));
    return visit(key, value);
  }));
}

result<void> gathered_view::scan_anywhere(bytes_view from, bytes_view until, bool reverse, std::size_t count_expected,
                                          const row_visitor& visit) const {
  if (!until.empty() && until <= from) return {};
  if (remote_.empty()) return scan_local(from, until, reverse, ready_, visit);
  const auto shard = shard_of_range(env_.layout, from, until, ready_.size());
  if (shard && ready_[*shard]) return scan_local(from, until, reverse, ready_, visit);

  auto wanted = request();
  wanted.shards = shard ? shard_list{*shard} : remote_;
  wanted.is_routed = shard.has_value();
  wanted.from = from;
  wanted.until = until;
  wanted.reverse = reverse;
  wanted.count = count_expected == 0 ? first_chunk_rows : std::min<std::uint64_t>(count_expected, chunk_rows_max);
  wanted.wants_linked = env_.layout.linked_key && count_expected > 0 && count_expected <= linked_rows_max;
  if (count_expected == 0) wanted.size_bytes_max = first_chunk_bytes;
  remote_scan others(*this, visit);
  BV_TRY(others.start(wanted));

  result<bool> continues = true;
  if (!shard && !others.is_complete())
    BV_TRY(scan_local(from, until, reverse, ready_, [&](bytes_view key, bytes_view value) {
      continues = others.visit_before(key);
      if (continues.value_or(false)) continues = visit(key, value);
      return continues.value_or(false);
    }));
  if (continues.value_or(false)) continues = others.visit_before(std::nullopt);
  return continues.map([](bool) {});
}

}  // namespace bv::runtime
