#include "runtime/cluster/heartbeat.hpp"

#include <utility>

#include "runtime/time/clock_supervisor.hpp"

namespace bv::runtime {

void heartbeat_collector::add(node_id to, storage::shard_id shard, replication::body what) {
  const std::lock_guard lock(mutex_);
  if (net_) gathered_[to].said.push_back({shard.value, std::move(what)});
}

void heartbeat_collector::greet(node_id to) {
  const std::lock_guard lock(mutex_);
  if (net_) gathered_.try_emplace(to);
}

void heartbeat_collector::flush() {
  const std::lock_guard lock(mutex_);
  for (auto& [to, all] : std::exchange(gathered_, {})) {
    all.clock_ns = time_.now().ns;
    if (supervisor_) supervisor_->fill(to, all);
    net_->send(to, frames::encode(frames::frame{0, std::move(all)}));
  }
}

void heartbeat_collector::close() {
  const std::lock_guard lock(mutex_);
  net_ = nullptr;
  gathered_.clear();
}

bool fits_a_heartbeat(const replication::body& what) {
  if (const auto* const request = std::get_if<replication::append_request>(&what)) return request->entries.empty();
  const auto* const answer = std::get_if<replication::append_answer>(&what);
  return answer != nullptr && answer->rejected == 0;
}

}  // namespace bv::runtime
