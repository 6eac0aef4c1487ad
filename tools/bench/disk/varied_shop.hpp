#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/result.hpp"
#include "runtime/random.hpp"
#include "tools/bench/harness/closed_loop.hpp"

namespace bv::bench {

/// The clients of a shop whose products, customers and idempotency keys are random, so that they compress no better
/// than real ones. The requests are spread over the nodes.
class varied_shop {
 public:
  /// The nodes' config files need it.
  static constexpr const char* tables = "[payments]\napprove_percent = 100\n";

  varied_shop(std::vector<std::uint16_t> ports, std::uint64_t seed) : ports_(std::move(ports)), random_(seed) {}

  result<void> stock();
  /// Each shopper is a new customer who adds two products to the cart, and waits for the checkout. With `per_second`,
  /// they arrive at that rate. Error `check_failed` if an order is not paid.
  result<loop_outcome> serve(std::uint64_t shoppers, std::uint32_t clients, double per_second = 0);
  /// Until the reactions and read models of every node have processed all events.
  result<void> await_readers();

 private:
  std::vector<std::uint16_t> ports_;
  runtime::random_source random_;
  std::vector<std::string> skus_;
};

}  // namespace bv::bench
