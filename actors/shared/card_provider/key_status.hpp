#pragma once

#include <bitvelocity/toolkit/basics.hpp>
#include <chrono>
#include <functional>
#include <map>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

namespace bv::card_provider {

/// The current problems with a provider's secrets or responses. Each has a subject, and lasts until that subject works again: a
/// restricted key that may read payments but not create them must not look repaired by every read. Threads: any.
class key_status {
 public:
  /// Called once when a problem begins (`resolved` is false) and once when it ends.
  using listener = std::function<void(const error& problem, bool resolved)>;

  explicit key_status(listener on_change = {}) : on_change_(std::move(on_change)) {}

  /// `subject` is one of a bounded set.
  void report(const std::string& subject, const error& problem);
  void resolve(const std::string& subject);
  /// A secret could not be read again. Its last value may still work, so this only calls the listener, once a minute.
  void report_renewal_failure(const error& problem, std::chrono::steady_clock::time_point now);

  /// The distinct error codes, sorted.
  [[nodiscard]] std::vector<std::string> codes() const;

 private:
  const listener on_change_;
  mutable std::mutex mutex_;
  std::map<std::string, error> problems_;
  std::chrono::steady_clock::time_point quiet_until_;
};

}  // namespace bv::card_provider
