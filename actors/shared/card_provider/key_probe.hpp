#pragma once

#include <condition_variable>
#include <functional>
#include <mutex>
#include <thread>
#include <utility>

namespace bv::card_provider {

/// Tries a provider's credentials, at once and then periodically, so that the operator learns of a wrong or expired key
/// before a customer does.
class key_probe {
 public:
  /// `check` may block. It reports to a `key_status`, and returns whether the credentials work.
  explicit key_probe(std::function<bool()> check) : check_(std::move(check)), thread_([this] { run(); }) {}
  /// Waits for a request in flight.
  ~key_probe();
  key_probe(const key_probe&) = delete;
  key_probe& operator=(const key_probe&) = delete;

 private:
  void run();

  const std::function<bool()> check_;
  std::mutex mutex_;
  std::condition_variable stop_requested_;
  bool stopping_ = false;
  std::thread thread_;  ///< last: it uses the others
};

}  // namespace bv::card_provider
