#include "protocols/cluster/link_directory.hpp"

#include <mutex>
#include <utility>

namespace bv::cluster {

void link_directory::add(runtime::node_id node, route to) {
  const std::lock_guard lock(guard_);
  routes_[node] = std::move(to);
}

bool link_directory::remove(runtime::node_id node, const outbox* only) {
  const std::lock_guard lock(guard_);
  const auto found = routes_.find(node);
  if (found == routes_.end() || (only && only != found->second.box.get())) return false;
  found->second.box->close();
  routes_.erase(found);
  return true;
}

void link_directory::clear() {
  const std::lock_guard lock(guard_);
  routes_.clear();
}

std::string_view link_directory::transport(runtime::node_id node) const {
  const std::shared_lock lock(guard_);
  const auto found = routes_.find(node);
  return found == routes_.end() ? std::string_view() : found->second.transport;
}

bool link_directory::send(runtime::node_id to, bytes frame, frame_priority priority) const {
  if (frame.size() > runtime::interconnect::frame_bytes_max) return false;
  const std::shared_lock lock(guard_);
  const auto found = routes_.find(to);
  if (found == routes_.end()) return false;
  const auto put = found->second.box->put(std::move(frame), priority);
  if (put == outbox::answer::wake) found->second.wake();
  return put != outbox::answer::refused;
}

}  // namespace bv::cluster
