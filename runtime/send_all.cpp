#include "runtime/send_all.hpp"

#include <chrono>
#include <future>
#include <memory>
#include <mutex>
#include <utility>

#include "runtime/clock.hpp"

namespace bv::runtime {
namespace {

/// Each answer holds it: the last one wakes who waits while others are still on their way out of here.
class series : public std::enable_shared_from_this<series> {
 public:
  series(gateway& entities, std::uint64_t count, const std::function<command_request(std::uint64_t)>& next)
      : entities_(entities), count_(count), next_(next) {}

  void send() {
    std::unique_lock lock(mutex_);
    if (sent_ == count_) return;
    const auto number = sent_++;
    lock.unlock();
    auto request = next_(number);
    request.deadline = system_clock().now() + std::chrono::minutes{5};
    entities_.ask(std::move(request),
                  [self = shared_from_this()](const result<receipt>& answer) { self->heard(answer); });
  }

  result<void> wait() {
    over_.get_future().wait();
    return outcome_;
  }

 private:
  void heard(const result<receipt>& answer) {
    std::unique_lock lock(mutex_);
    if (!answer && answer.error().kind != error_kind::conflict && outcome_) outcome_ = failure(answer.error());
    const bool last = ++answered_ == count_;
    lock.unlock();
    if (last)
      over_.set_value();
    else
      send();
  }

  gateway& entities_;
  const std::uint64_t count_;
  const std::function<command_request(std::uint64_t)>& next_;  ///< used only while somebody waits
  std::mutex mutex_;
  std::uint64_t sent_ = 0, answered_ = 0;
  result<void> outcome_;
  std::promise<void> over_;
};

}  // namespace

result<void> send_all(gateway& entities, std::uint32_t in_flight, std::uint64_t count,
                      const std::function<command_request(std::uint64_t)>& next) {
  if (count == 0) return {};
  const auto all = std::make_shared<series>(entities, count, next);
  for (std::uint32_t i = 0; i < in_flight; ++i) all->send();
  return all->wait();
}

}  // namespace bv::runtime
