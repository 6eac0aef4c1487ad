#pragma once

#include <bitvelocity/toolkit/service.hpp>
#include <memory>
#include <string>
#include <vector>

namespace bv::card_provider {

/// An external provider as the payment processor of sagas. It owns the threads that wait for the provider's responses.
/// Threads: any.
class adapter {
 public:
  /// Waits for the requests in flight, and begins no more.
  virtual ~adapter() = default;

  /// For the log and the web applications, such as "stripe".
  [[nodiscard]] virtual std::string name() const = 0;
  /// Behind a breaker and a bulkhead, under the name that sagas call. It must not be called once the adapter is gone.
  [[nodiscard]] virtual std::shared_ptr<sagas::downstream> service() = 0;

  /// Tries the credentials in the background, now and periodically. Call it once.
  virtual void start_key_checks() = 0;
  /// The codes of the current problems with the credentials.
  [[nodiscard]] virtual std::vector<std::string> key_problems() const = 0;
};

}  // namespace bv::card_provider
