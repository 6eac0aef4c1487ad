#include "runtime/partial/shard_calls.hpp"

#include <future>
#include <memory>
#include <utility>

#include "base/assert.hpp"

namespace bv::runtime {

result<bytes> shard_calls::call_and_wait(storage::shard_id shard, std::string_view name, bytes request) {
  BV_ASSERT(may_wait(), "this thread must not wait for another node");
  const auto response = std::make_shared<std::promise<result<bytes>>>();
  auto arrived = response->get_future();
  call(shard, name, std::move(request), [response](result<bytes> outcome) { response->set_value(std::move(outcome)); });
  return arrived.get();
}

error shard_unavailable(storage::shard_id shard) {
  return {error_kind::unavailable, "shard_unavailable",
          "this node does not hold the shard, and none of its replicas has responded; retry",
          "shard " + std::to_string(shard.value), 1000};
}

}  // namespace bv::runtime
