#pragma once

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/threads/remote_rows.hpp"
#include "runtime/shard_rows/row_request.hpp"

namespace bv::runtime {

/// The remote reads of one query, decision or event. A repeated run gets the responses in the order in which they were
/// fetched, so a later read never returns older rows than an earlier one. Only expected and linked rows are
/// fetched ahead.
class fetched_rows final : public remote_rows, public std::enable_shared_from_this<fetched_rows> {
 public:
  using responses = std::shared_ptr<const std::vector<row_response>>;

  /// `offsets`: as in row_request.
  fetched_rows(shard_calls& calls, const membership* members, std::vector<storage::event_offset> offsets)
      : calls_(calls), members_(members), offsets_(std::move(offsets)) {}

  /// Errors: `rows_pending` on a thread that may not wait; those of shard_calls::call().
  result<responses> read(row_request request);
  /// `request` has one key. The expected keys with the same first byte are added to it. `unrouted`: the shards to ask
  /// for a key without one.
  result<std::optional<bytes>> get(row_request request, const shard_list& unrouted);
  void expect(const std::string& model, row_request::wanted_key wanted);

  void rewind() override;
  void fetch(std::function<void(result<void>)> done) override;

 private:
  static constexpr std::size_t batch_keys_max = 256, expected_keys_max = 200'000;
  static constexpr std::size_t cached_bytes_max = std::size_t{32} << 20;
  static constexpr std::size_t fetches_max = 1'000;

  struct completed_read {
    row_request request;
    responses found;
  };

  result<void> perform(row_request request, bool is_batch);
  result<void> store(result<std::vector<row_response>> found);

  shard_calls& calls_;
  const membership* const members_;  ///< may be null
  const std::vector<storage::event_offset> offsets_;
  std::vector<completed_read> reads_;
  std::size_t reads_used_ = 0;  ///< by this run
  row_request open_request_;
  bool is_batch_open_ = false;
  std::size_t fetches_ = 0;
  std::map<std::pair<std::string, char>, std::deque<row_request::wanted_key>> expected_;
  std::map<std::pair<std::string, bytes>, std::optional<bytes>> cached_;  ///< fetched ahead; by model and key
  std::size_t cached_bytes_ = 0;
};

}  // namespace bv::runtime
