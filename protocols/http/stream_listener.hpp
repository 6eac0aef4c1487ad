#pragma once

#include <memory>
#include <utility>

#include "protocols/edge/door/credentials.hpp"
#include "protocols/edge/live/listener.hpp"
#include "protocols/http/core/handler.hpp"

namespace bv::http {

/// A listener whose client reads an answer that goes on. That ends when his token does: he comes back, and is told that he
/// needs another.
class stream_listener : public edge::listener {
 public:
  stream_listener(std::shared_ptr<stream> to, edge::caller who) : to_(std::move(to)), who_(std::move(who)) {}

  bool offer(std::string_view message) final {
    if (who_.lapsed(who_.expires_at() == timestamp{} ? timestamp{} : edge::machine_time())) to_->finish();
    return to_->offer(message);
  }
  bool gone() const final { return to_->closed(); }

 protected:
  [[nodiscard]] stream& to() const { return *to_; }

 private:
  const std::shared_ptr<stream> to_;
  const edge::caller who_;
};

}  // namespace bv::http
