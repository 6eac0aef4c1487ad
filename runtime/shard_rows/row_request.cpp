#include "runtime/shard_rows/row_request.hpp"

#include <algorithm>
#include <iterator>
#include <map>
#include <memory>
#include <mutex>
#include <utility>

#include "runtime/cluster/membership.hpp"
#include "runtime/partial/event_coding.hpp"
#include "storage/coding.hpp"

namespace bv::runtime {
namespace {

void put_shard_list(bytes& out, const shard_list& shards) {
  storage::put_varint(out, shards.size());
  for (const auto shard : shards) storage::put_key16(out, shard);
}

shard_list take_shard_list(storage::decoder& in) {
  shard_list shards(std::min<std::uint64_t>(in.varint(), in.rest.size()));
  for (auto& shard : shards) shard = in.key16();
  return shards;
}

/// A call that fails is repeated on another replica of its called shard, which may lack the others. Those are asked
/// again, so each response leaves fewer shards.
class row_gathering : public std::enable_shared_from_this<row_gathering> {
 public:
  using handler = std::function<void(result<std::vector<row_response>>)>;

  row_gathering(shard_calls& calls, row_request request, handler done)
      : calls_(calls), request_(std::move(request)), done_(std::move(done)) {}

  void start(const membership* members) { ask(request_.shards, members ? members->now() : nullptr); }

 private:
  struct shard_group {
    std::uint16_t called = 0;  ///< its source gets the request
    shard_list shards;
  };

  /// Repeatedly takes the source that has the most of the remaining shards.
  [[nodiscard]] std::vector<shard_group> groups_of(shard_list left, const membership::view_ptr& members) const {
    std::map<std::uint16_t, std::uint64_t> source_of;
    for (const auto shard : left) source_of[shard] = calls_.source_of(storage::shard_id{shard}).value;
    const auto has = [&](std::uint64_t node, std::uint16_t shard) {
      return source_of[shard] == node || (members && shard < members->state.shards.size() &&
                                          std::ranges::count(members->state.shards[shard].voters, node) > 0);
    };
    std::vector<shard_group> groups;
    while (!left.empty()) {
      std::map<std::uint64_t, std::uint16_t> called_by_source;
      for (const auto shard : left) called_by_source.try_emplace(source_of[shard], shard);
      const auto best = *std::ranges::max_element(called_by_source, {}, [&](const auto& source) {
        return std::ranges::count_if(left, [&](std::uint16_t shard) { return has(source.first, shard); });
      });
      const auto is_taken = [&](std::uint16_t shard) { return has(best.first, shard); };
      groups.push_back({best.second, {}});
      std::ranges::copy_if(left, std::back_inserter(groups.back().shards), is_taken);
      std::erase_if(left, is_taken);
    }
    return groups;
  }

  void ask(const shard_list& shards, const membership::view_ptr& members) {
    const auto groups = groups_of(shards, members);
    std::unique_lock lock(mutex_);
    open_calls_ += groups.size();
    lock.unlock();
    const auto service = row_service_name(request_.model);
    for (const auto& group : groups)
      calls_.call(storage::shard_id{group.called}, service, encode_row_request(request_, group.shards),
                  [self = shared_from_this(), asked = group.shards](const result<bytes>& message) {
                    self->on_response(asked, message.and_then(decode_row_response));
                  });
  }

  void on_response(const shard_list& group, result<row_response> response) {
    if (response) {
      shard_list left;
      std::ranges::set_difference(group, response->shards, std::back_inserter(left));
      if (left.size() == group.size())
        response = failure(malformed_message());
      else if (!left.empty())
        ask(left, nullptr);
    }
    std::unique_lock lock(mutex_);
    const bool has_failed = !response.has_value();
    if (!has_failed) responses_.push_back(std::move(*response));
    if ((--open_calls_ > 0 && !has_failed) || !done_) return;
    const auto done = std::exchange(done_, nullptr);
    auto responses = std::exchange(responses_, {});
    lock.unlock();
    has_failed ? done(failure(response.error())) : done(std::move(responses));
  }

  shard_calls& calls_;
  const row_request request_;
  std::mutex mutex_;
  handler done_;  ///< null once it has been called
  std::size_t open_calls_ = 0;
  std::vector<row_response> responses_;
};

}  // namespace

std::string row_service_name(std::string_view model) { return std::string("rows/").append(model); }

bytes encode_row_request(const row_request& request, const shard_list& shards) {
  bytes out;
  put_shard_list(out, shards);
  storage::put_varint(out,
                      (request.is_routed ? 1U : 0U) | (request.reverse ? 2U : 0U) | (request.wants_linked ? 4U : 0U));
  storage::put_prefixed(out, request.from);
  storage::put_prefixed(out, request.until);
  storage::put_varint(out, request.count);
  storage::put_varint(out, request.size_bytes_max);
  storage::put_varint(out, request.offsets.size());
  for (const auto offset : request.offsets) storage::put_varint(out, offset.value);
  for (const auto& [key, shard] : request.keys) {
    if (shard && !std::ranges::binary_search(shards, *shard)) continue;
    storage::put_prefixed(out, key);
    storage::put_varint(out, shard ? *shard + 1U : 0U);
  }
  return out;
}

result<row_request> decode_row_request(bytes_view message) {
  storage::decoder in(message);
  row_request request;
  request.shards = take_shard_list(in);
  const auto flags = in.varint();
  request.is_routed = (flags & 1U) != 0;
  request.reverse = (flags & 2U) != 0;
  request.wants_linked = (flags & 4U) != 0;
  request.from = in.prefixed();
  request.until = in.prefixed();
  request.count = in.varint();
  request.size_bytes_max = in.varint();
  request.offsets.resize(std::min<std::uint64_t>(in.varint(), message.size()));
  for (auto& offset : request.offsets) offset.value = in.varint();
  while (in.ok && !in.rest.empty()) {
    auto& wanted = request.keys.emplace_back();
    wanted.key = in.prefixed();
    if (const auto shard = in.varint(); shard > 0) wanted.shard = static_cast<std::uint16_t>(shard - 1);
  }
  if (!in.ok) return failure(malformed_message());
  return request;
}

bytes encode_row_response(const row_response& response) {
  bytes out;
  put_shard_list(out, response.shards);
  storage::put_varint(out, (response.is_complete ? 1U : 0U) | (response.has_more ? 2U : 0U));
  storage::put_varint(out, response.linked.size());
  for (const auto* const rows : {&response.linked, &response.rows})
    for (const auto& [key, value] : *rows) {
      storage::put_prefixed(out, key);
      storage::put_prefixed(out, value);
    }
  return out;
}

result<row_response> decode_row_response(bytes_view message) {
  storage::decoder in(message);
  row_response response{.shards = take_shard_list(in)};
  const auto flags = in.varint();
  response.is_complete = (flags & 1U) != 0;
  response.has_more = (flags & 2U) != 0;
  const auto linked_count = in.varint();
  while (in.ok && !in.rest.empty()) {
    auto& row = (response.linked.size() < linked_count ? response.linked : response.rows).emplace_back();
    row.key = in.prefixed();
    row.value = in.prefixed();
  }
  if (!in.ok) return failure(malformed_message());
  return response;
}

void gather_rows(shard_calls& calls, const membership* members, row_request request,
                 std::function<void(result<std::vector<row_response>>)> done) {
  std::make_shared<row_gathering>(calls, std::move(request), std::move(done))->start(members);
}

}  // namespace bv::runtime
