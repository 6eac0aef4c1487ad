#include "protocols/caf_gateway/server_context.hpp"

#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <utility>

namespace bv::caf_gateway {

void loop_handle::post(std::function<void()> job) {
  const std::lock_guard lock(mutex_);
  if (io_) boost::asio::post(*io_, std::move(job));
}

void loop_handle::close() {
  const std::lock_guard lock(mutex_);
  io_ = nullptr;
}

}  // namespace bv::caf_gateway
