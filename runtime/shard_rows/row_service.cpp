#include "runtime/shard_rows/row_service.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

#include "runtime/partial/event_coding.hpp"
#include "runtime/shard_rows/gathered_view.hpp"
#include "runtime/user_code.hpp"

namespace bv::runtime {
namespace {

/// One request, against the table that is served now.
class row_reading {
 public:
  row_reading(const served_projection& served, const per_shard_rows& layout, const event_log& log,
              const row_request& request)
      : served_(served),
        layout_(layout),
        log_(log),
        request_(request),
        source_(served.source()),
        tagged_(dynamic_cast<const gathered_view*>(source_.get())),
        covered_(log.shard_count()) {}

  /// Whether the table lacks events of the request that this node has.
  [[nodiscard]] bool must_wait() const {
    for (std::size_t i = 0; i < request_.offsets.size(); ++i) {
      const auto shard = static_cast<std::uint16_t>(i);
      const bool is_needed = needs_all_shards() || (is_ready(shard) && std::ranges::count(request_.shards, shard) > 0);
      if (is_needed && !has_reached(shard) && log_.end(storage::shard_id{shard}) >= request_.offsets[shard])
        return true;
    }
    return false;
  }

  result<bytes> respond(storage::shard_id called) {
    BV_TRY(choose_shards(called));
    std::shared_ptr<remote_rows> none;
    const remote_row_scope scope(none, false);
    auto read = request_.keys.empty() ? read_range().and_then([this] { return read_linked(); }) : read_keys();
    if (served_.source() != source_ || (!read && read.error().code == "table_dropped")) return not_ready();
    BV_TRY(std::move(read));
    return encode_row_response(response_);
  }

 private:
  [[nodiscard]] bool needs_all_shards() const { return tagged_ == nullptr && !request_.is_routed; }
  [[nodiscard]] bool is_ready(std::uint16_t shard) const { return tagged_ == nullptr || tagged_->ready()[shard]; }
  [[nodiscard]] bool has_reached(std::uint16_t shard) const {
    return request_.offsets.empty() ||
           served_.positions()->position(storage::shard_id{shard}) >= request_.offsets[shard];
  }

  [[nodiscard]] tl::unexpected<error> not_ready() const {
    return failure(error{error_kind::unavailable,
                         "projection_not_ready",
                         "no replica of a shard has the current rows of the read model '" + served_.status().name +
                             "' yet; retry shortly",
                         {},
                         1000});
  }

  /// The table's revision does not matter: during a rolling upgrade, no replica may have that of the reader. A table
  /// that is being replaced is not updated, so it does not reach the offsets of a consistent read.
  result<void> choose_shards(storage::shard_id called) {
    bool has_all = true;
    for (std::uint16_t shard = 0; needs_all_shards() && shard < log_.shard_count(); ++shard)
      has_all = has_all && has_reached(shard);
    for (const auto shard : request_.shards) {
      covered_[shard] = has_all && is_ready(shard) && has_reached(shard);
      if (covered_[shard]) response_.shards.push_back(shard);
    }
    response_.is_complete = tagged_ == nullptr;
    if (covered_[called.value]) return {};
    BV_TRY(check_running(served_.status()));
    return not_ready();
  }

  /// False if the response is full.
  bool add(bytes_view key, bytes value) {
    size_bytes_ += key.size() + value.size();
    response_.rows.push_back({bytes(key), std::move(value)});
    return size_bytes_ < request_.size_bytes_max;
  }

  result<std::optional<bytes>> find(bytes_view key) const {
    if (!key.starts_with(computed_key_prefix) || !layout_.compute)
      return tagged_ != nullptr ? tagged_->get_local(key, covered_) : served_.get(key);
    const auto name = [this] { return "a query of the read model " + served_.status().name; };
    BV_ASSIGN(auto value,
              run_user_code(name, [&] { return layout_.compute(key.substr(computed_key_prefix.size()), served_); }));
    return std::optional(std::move(value));
  }

  result<void> read_keys() {
    for (const auto& [key, shard] : request_.keys) {
      if (shard && !covered_[*shard]) continue;
      BV_ASSIGN(auto row, find(key));
      response_.has_more = row && !add(key, *std::move(row));
      if (response_.has_more) break;
    }
    return {};
  }

  result<void> read_linked() {
    if (!request_.wants_linked || !layout_.linked_key) return {};
    for (const auto& entry : response_.rows) {
      auto key = layout_.linked_key(entry.key, entry.value);
      if (key.empty() || size_bytes_ >= request_.size_bytes_max) continue;
      BV_ASSIGN(auto row, find(key));
      if (!row) continue;
      size_bytes_ += key.size() + row->size();
      response_.linked.push_back({std::move(key), *std::move(row)});
    }
    return {};
  }

  /// Three standard deviations more than the shards' share, so that a second request is rare.
  [[nodiscard]] std::size_t count_max() const {
    if (request_.is_routed || tagged_ == nullptr) return request_.count;
    const auto fraction = static_cast<double>(response_.shards.size()) / log_.shard_count();
    const auto share = static_cast<double>(request_.count) * fraction;
    const auto deviation = std::sqrt(share * (1 - fraction));
    return std::min<std::size_t>(request_.count, static_cast<std::size_t>(share + 3 * deviation) + 2);
  }

  result<void> read_range() {
    const auto limit = count_max();
    const auto collect = [&](bytes_view key, bytes_view value) {
      response_.has_more = !add(key, bytes(value)) || response_.rows.size() >= limit;
      return !response_.has_more;
    };
    const auto from = std::max(request_.from, bytes(1, '\1'));
    if (tagged_ != nullptr) return tagged_->scan_local(from, request_.until, request_.reverse, covered_, collect);
    return served_.scan(from, request_.until, request_.reverse, collect);
  }

  const served_projection& served_;
  const per_shard_rows& layout_;
  const event_log& log_;
  const row_request& request_;
  const std::shared_ptr<const row_source> source_;
  const gathered_view* const tagged_;  ///< null if the table has all shards, without tags
  std::vector<bool> covered_;
  row_response response_;
  std::size_t size_bytes_ = 0;
};

result<row_request> decode_checked_request(bytes_view message, std::size_t shard_count) {
  BV_ASSIGN(auto request, decode_row_request(message));
  const auto exists = [&](std::uint16_t shard) { return shard < shard_count; };
  if (std::ranges::all_of(request.shards, exists) &&
      (request.offsets.empty() || request.offsets.size() == shard_count) &&
      std::ranges::all_of(request.keys, [&](const auto& wanted) { return exists(wanted.shard.value_or(0)); })) {
    request.size_bytes_max = std::min<std::uint64_t>(request.size_bytes_max, shard_calls::size_bytes_max / 4);
    return request;
  }
  return failure(malformed_message());
}

}  // namespace

shard_calls::service make_row_service(std::shared_ptr<const served_projection> served, per_shard_rows layout,
                                      const event_log& log) {
  return [served = std::move(served), layout = std::make_shared<const per_shard_rows>(std::move(layout)), &log](
             storage::shard_id shard, const bytes& message, shard_calls::responder respond) {
    auto request = decode_checked_request(message, log.shard_count());
    if (!request) return respond(failure(request.error()));
    row_reading reading(*served, *layout, log, *request);
    if (!reading.must_wait()) return respond(reading.respond(shard));
    served->when_level([served, layout, &log, shard, request = *std::move(request),
                        respond = std::move(respond)](const result<void>& waited) {
      if (!waited) return respond(failure(waited.error()));
      respond(row_reading(*served, *layout, log, request).respond(shard));
    });
  };
}

}  // namespace bv::runtime
