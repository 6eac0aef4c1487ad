#pragma once

#include <chrono>
#include <future>
#include <memory>
#include <optional>
#include <string>

#include "base/result.hpp"

namespace bv::rpc {

/// Asks, and waits for the answer, which comes on another thread. `ask` is given the
/// handler. Error `no_answer` (kind timeout) if none comes within the time; a late one goes
/// nowhere. Without a time it must be certain that an answer comes, as a remote_client's do.
template <class T, class Ask>
result<T> answer_to(Ask ask, std::optional<std::chrono::milliseconds> within = {}) {
  const auto promised = std::make_shared<std::promise<result<T>>>();
  auto answer = promised->get_future();
  ask([promised](result<T> told) { promised->set_value(std::move(told)); });
  if (!within || answer.wait_for(*within) == std::future_status::ready) return answer.get();
  return failure(error_kind::timeout, "no_answer",
                 "the node did not respond within " + std::to_string(within->count()) +
                     " ms; the request may still have been applied (use --timeout to wait longer)");
}

}  // namespace bv::rpc
