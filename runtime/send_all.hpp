#pragma once

#include <cstdint>
#include <functional>

#include "runtime/gateway.hpp"

namespace bv::runtime {

/// Sends `count` requests, `in_flight` at a time, each with five minutes for its answer, and waits for the last one.
/// Returns the first failure that is not a rejection. For whoever fills a node: it may take its time on a busy machine.
result<void> send_all(gateway& entities, std::uint32_t in_flight, std::uint64_t count,
                      const std::function<command_request(std::uint64_t number)>& next);

}  // namespace bv::runtime
