#include "runtime/shard_rows/fetched_rows.hpp"

#include <algorithm>
#include <future>
#include <set>

namespace bv::runtime {

void fetched_rows::rewind() {
  reads_used_ = 0;
  expected_.clear();
}

result<fetched_rows::responses> fetched_rows::read(row_request request) {
  // The previous read counts too, so that asking twice in a row costs one call.
  const auto first = reads_.begin() + static_cast<std::ptrdiff_t>(std::max<std::size_t>(reads_used_, 1) - 1);
  const auto found = std::ranges::find(first, reads_.end(), request, &completed_read::request);
  if (found != reads_.end()) {
    reads_used_ = static_cast<std::size_t>(found - reads_.begin()) + 1;
    return found->found;
  }
  reads_.resize(calls_.may_wait() ? 0 : reads_used_);
  BV_TRY(perform(std::move(request), false));
  reads_used_ = reads_.size();
  return reads_.back().found;
}

result<std::optional<bytes>> fetched_rows::get(row_request request, const shard_list& unrouted) {
  const std::pair name(request.model, request.keys.front().key);
  if (const auto cached = cached_.find(name); cached != cached_.end()) return cached->second;
  auto& expected = expected_[{name.first, name.second.empty() ? '\0' : name.second.front()}];
  const bool is_batch = !expected.empty();
  for (; !expected.empty() && request.keys.size() < batch_keys_max; expected.pop_front())
    if (expected.front().key != name.second && !cached_.contains({name.first, expected.front().key}))
      request.keys.push_back(std::move(expected.front()));
  request.is_routed = std::ranges::all_of(request.keys, [](const auto& wanted) { return wanted.shard.has_value(); });
  std::set<std::uint16_t> shards;
  if (!request.is_routed) shards.insert(unrouted.begin(), unrouted.end());
  for (const auto& wanted : request.keys)
    if (wanted.shard) shards.insert(*wanted.shard);
  request.shards.assign(shards.begin(), shards.end());

  if (is_batch) {
    BV_TRY(perform(std::move(request), true));
    return cached_.at(name);
  }
  BV_ASSIGN(const auto found, read(std::move(request)));
  for (const auto& response : *found)
    if (!response.rows.empty()) return std::optional(response.rows.front().value);
  return std::optional<bytes>();
}

void fetched_rows::expect(const std::string& model, row_request::wanted_key wanted) {
  if (wanted.key.empty()) return;
  auto& expected = expected_[{model, wanted.key.front()}];
  if (expected.size() < expected_keys_max) expected.push_back(std::move(wanted));
}

result<void> fetched_rows::perform(row_request request, bool is_batch) {
  open_request_ = std::move(request);
  is_batch_open_ = is_batch;
  if (calls_.may_wait()) {
    const auto outcome = std::make_shared<std::promise<result<void>>>();
    auto finished = outcome->get_future();
    fetch([outcome](result<void> stored) { outcome->set_value(std::move(stored)); });
    return finished.get();
  }
  if (++fetches_ > fetches_max)
    return failure(error{error_kind::overloaded,
                         "overloaded",
                         "more than " + std::to_string(fetches_max) + " reads from other nodes would be needed",
                         {},
                         1000});
  return failure(error{error_kind::unavailable,
                       "rows_pending",
                       "rows of the read model " + open_request_.model + " are on another node; retry",
                       {},
                       100});
}

void fetched_rows::fetch(std::function<void(result<void>)> done) {
  auto request = open_request_;
  request.offsets = offsets_;
  gather_rows(calls_, members_, std::move(request),
              [self = shared_from_this(), done = std::move(done)](result<std::vector<row_response>> found) {
                done(self->store(std::move(found)));
              });
}

result<void> fetched_rows::store(result<std::vector<row_response>> found) {
  if (!found) return failure(found.error());
  if (cached_bytes_ > cached_bytes_max) {
    cached_.clear();
    cached_bytes_ = 0;
  }
  for (auto& response : *found)
    for (auto& row : is_batch_open_ ? response.rows : response.linked) {
      cached_bytes_ += row.value.size();
      cached_.insert_or_assign({open_request_.model, std::move(row.key)}, std::move(row.value));
    }
  if (!is_batch_open_) {
    reads_.push_back({open_request_, std::make_shared<const std::vector<row_response>>(*std::move(found))});
    return {};
  }
  const bool is_cut_short = std::ranges::any_of(*found, &row_response::has_more);
  for (const auto& wanted : open_request_.keys) {
    cached_.try_emplace({open_request_.model, wanted.key});
    cached_bytes_ += wanted.key.size();
    if (is_cut_short) break;
  }
  return {};
}

}  // namespace bv::runtime
