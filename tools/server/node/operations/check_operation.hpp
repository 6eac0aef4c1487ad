#pragma once

#include <memory>
#include <string>

#include "protocols/admin/operation.hpp"

namespace bv::runtime {
class node;
}

namespace bv::tools {

inline constexpr int check_rate_mb_default = 50, check_rate_mb_max = 1'000'000, check_shard_max = 1023;

/// `check`: {"shards": [0, 1], "rate_mb": 50}, both optional. Progress: {"done_batches", "total_batches"}. The result
/// has "node", "peers", "shards", "batches", "size_bytes" and "findings". `node` must outlive it.
std::unique_ptr<admin::operation> make_check_operation(runtime::node& node, std::string node_name);

}  // namespace bv::tools
