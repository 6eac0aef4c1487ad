// The messages with which a node reads a per-shard read model on other nodes.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "runtime/partial/shard_calls.hpp"
#include "storage/table.hpp"

namespace bv::runtime {

class membership;

using shard_list = std::vector<std::uint16_t>;

/// Asks for some keys or, without keys, for the first rows of a range.
struct row_request {
  struct wanted_key {
    bytes key;
    std::optional<std::uint16_t> shard;  ///< nothing: any of `shards`
    friend bool operator==(const wanted_key&, const wanted_key&) = default;
  };

  std::string model;
  shard_list shards = {};  ///< ascending
  bool is_routed = false;  ///< no other shard can have the rows
  std::vector<wanted_key> keys = {};
  bytes from = {}, until = {};
  bool reverse = false;
  bool wants_linked = false;  ///< the rows of per_shard_rows::linked_key too
  /// Rows that the reader expects to use of all shards together. A replica returns a little more than its share.
  std::uint64_t count = 0;
  std::uint64_t size_bytes_max = 0;  ///< of a response, which has at least one row
  /// By shard: the rows must include the events up to here. Empty for a stale read.
  std::vector<storage::event_offset> offsets = {};

  friend bool operator==(const row_request&, const row_request&) = default;
};

struct row_response {
  shard_list shards;  ///< those of the request that it covers
  /// The replica's table is not tagged yet, so these are the rows of all shards.
  bool is_complete = false;
  bool has_more = false;  ///< a limit was reached. Of keys, only the first is then known to have been looked up
  std::vector<storage::table_row> rows = {};
  std::vector<storage::table_row> linked = {};  ///< some or all of those that exist
};

std::string row_service_name(std::string_view model);
/// The request for `shards` alone, without the keys of other shards.
bytes encode_row_request(const row_request& request, const shard_list& shards);
bytes encode_row_response(const row_response& response);
/// Error: `malformed_message`.
result<row_request> decode_row_request(bytes_view message);
result<row_response> decode_row_response(bytes_view message);

/// Asks one node for each group of shards, in parallel. The responses together cover all of the request's shards. Calls
/// `done` once, on any thread. With `members`, the groups are chosen so that few nodes are asked.
void gather_rows(shard_calls& calls, const membership* members, row_request request,
                 std::function<void(result<std::vector<row_response>>)> done);

}  // namespace bv::runtime
