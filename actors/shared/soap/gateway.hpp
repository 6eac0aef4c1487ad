#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "actors/shared/processor/mock.hpp"
#include "actors/shared/soap/settings.hpp"

namespace bv::soap {

inline constexpr std::size_t request_size_bytes_max = std::size_t{32} * 1024;

/// The simulated legacy gateway: the mock processor behind the SOAP contract. It has no socket or thread, and keeps its
/// payments in memory. Threads: any.
class simulated_gateway {
 public:
  struct outcome {
    http_response response;
    duration delay{};  ///< before the response is sent
  };

  /// `time` must outlive it.
  simulated_gateway(const gateway_settings& config, const runtime::clock& time);

  outcome handle(std::string_view content_type, bytes_view body, const std::string& password);

  /// Applies the latency and the failure rates to later requests.
  void adjust(const gateway_settings& config);
  [[nodiscard]] processor::mock::books totals() const { return processor_.totals(); }

 private:
  /// The mock is configured to respond at once.
  struct immediate_timer final : sagas::timer {
    void after(duration, std::function<void()> action) override { action(); }
  };
  struct mutable_state {
    gateway_settings config;
    token_verifier tokens;
    std::uint64_t requests = 0;  ///< that were authenticated
  };

  /// The fields of the response. An error's code is the fault's.
  result<std::string> execute(const xml_element& request);
  result<std::string> list_payments(const xml_element& request);
  result<bytes> call_processor(std::string_view account, const processor::instruction& instruction);

  const runtime::clock& time_;
  immediate_timer timer_;
  processor::mock processor_;
  sagas::guarded<mutable_state> state_;
};

}  // namespace bv::soap
