#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/schema/json/json_tape.hpp"
#include "runtime/entities/remote_type.hpp"
#include "tools/server/remote/handlers_contract.hpp"

namespace bv::remote {

// What a handler may say, as messages of Cap'n Proto.
inline constexpr std::size_t state_size_bytes_max = std::size_t{256} << 10;
inline constexpr std::size_t events_size_bytes_max = std::size_t{1} << 20;  ///< of one command together
inline constexpr std::size_t events_per_command_max = 1000;
inline constexpr std::size_t message_to_client_size_bytes_max = 1024;

/// Error code: the answer has a wide integer but the call had none. The call must be repeated with `wide`.
inline constexpr std::string_view needs_wide_id = "handler_needs_wide_id";

/// Error code: the handler had no room for this result in its response. The call must be repeated.
inline constexpr std::string_view postponed_result = "handler_postponed_result";

/// What replaces a json_call that has not reached its final result.
struct follow_up {
  std::string object = {};  ///< empty: the result is final
  std::chrono::milliseconds pause{};
};

/// A call of a saga or a read model, whose sender writes and reads the JSON.
struct json_call {
  std::string name;    ///< for the log: "saga default/saga/rental-r1"
  std::string object;  ///< without `id`
  /// Receives the result for this call, unless that is a `mismatch`.
  std::function<result<void>(const schema::json_node&)> read;
  /// If `read` succeeds and has filled it, the link sends that object next, and `read` receives its result too.
  std::shared_ptr<follow_up> next = {};
};

/// The error for the text of `failed` in the result of a json_call.
error handler_failure(std::string_view text);

/// One request to a handler and the reading of its answer: all of the protocol (docs/develop/remote-handlers.md) but the socket. Nothing
/// that a handler says gets past it unless the contract allows it. Contracts must outlive it.
///
/// A call with an integer of 2^53 or more gets an id that a double cannot hold. A handler that rounds integers rounds
/// that id too, and its answer is rejected. `wide` asks for such an id in any case.
class batch {
 public:
  /// `first_id`: of its first call; the others count on. No two calls to a handler should have one id.
  explicit batch(std::uint64_t first_id) : first_id_(first_id) {}

  /// After an error the batch is as it was. Errors: the command breaks the contract, as compiled rules would say it.
  result<void> add(const handlers_contract& of, const runtime::remote_type::decision& question, bool wide = false);
  /// With the first `event_count` of its events. Error `event_unreadable`.
  result<void> add(const handlers_contract& of, const runtime::remote_type::evolution& question,
                   std::size_t event_count, bool wide = false);

  /// Its outcome is empty. A response that is invalid as a whole is `handler_unavailable` for it, and so is retried.
  /// Errors of its outcome also: `handler_mismatch`, postponed_result.
  void add(const json_call& question, bool wide = false);

  [[nodiscard]] std::size_t size_bytes() const { return calls_.size(); }
  /// `manifest`: the digest of the handler's manifest, if it has one.
  [[nodiscard]] std::string request(std::string_view manifest = {}) const;

  /// One for each call, in their order. Errors: a refusal; `handler_failed`, `handler_answer_invalid`; needs_wide_id.
  [[nodiscard]] std::vector<result<runtime::remote_outcome>> read(std::string_view answer) const;

  struct asked {
    const handlers_contract* of;
    const schema::command_type* command;  ///< null: to evolve
    bool wide;
    decltype(json_call::read) read = {};  ///< of a json_call, which has no contract
  };

 private:
  static result<std::string> begin_call(const handlers_contract& of, std::string_view op, const entity_key& self,
                                        std::uint64_t version, bytes_view state, bool& wide);
  void end_call(const std::string& call, asked what);

  const std::uint64_t first_id_;
  std::string calls_;
  std::vector<asked> asked_;
};

}  // namespace bv::remote
