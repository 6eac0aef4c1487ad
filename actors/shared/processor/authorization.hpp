#pragma once

#include <bitvelocity/toolkit/basics.hpp>
#include <bitvelocity/toolkit/money.hpp>
#include <bitvelocity/toolkit/service.hpp>
#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>

namespace bv::processor {

using common::money;
using sagas::mock_options;
using response = sagas::mock_response;

struct decision {
  response behaviour = response::approve;
  std::string authorization_code;  ///< of an approval: the same for every attempt of an order
  std::string reason;              ///< of a decline or failure
  duration after{};                ///< how long the processor takes; meaningless if it hangs
};

/// What the processor does with the `attempt`th (from 1) authorization of an order. A pure function. An order
/// id that contains `~approve`, `~decline`, `~fail`, `~hang` or `~slow` is dealt with so; `~slow` goes with
/// any other.
decision decide_authorization(std::string_view order_id, const money& amount, std::uint32_t attempt,
                              const mock_options& options);

}  // namespace bv::processor
