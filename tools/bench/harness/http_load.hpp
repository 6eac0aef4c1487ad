#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"
#include "tools/bench/harness/closed_loop.hpp"

namespace bv::bench {

/// What the connections of a load speak.
struct wire_form {
  struct answer {
    std::size_t size_bytes = 0;
    bool accepted = false;
    bool is_transient = false;  ///< the request is sent again, and its latency includes all attempts
  };
  /// The first answer in `data`; nothing if it is not whole yet.
  std::optional<answer> (*first_answer)(std::string_view data);
  std::string opening = {};            ///< is sent first, and its answer is not counted; empty: there is none
  std::uint32_t requests_a_round = 1;  ///< a connection makes whole rounds, and one however short the time is
  /// If set, it gets each whole response with its latency.
  std::function<void(std::uint32_t connection, std::string_view response, float latency_ms)> on_response = {};
  /// If it is not 0, the connections take turns to begin `rounds_max` rounds at this rate.
  double rounds_per_second = 0;
  std::uint64_t rounds_max = 0;
  /// If set, it chooses the port of each request; 0 stands for the connection's own.
  std::function<std::uint16_t(std::string_view request)> choose_port = {};
};
wire_form plain_http();
/// Retries after 503 and 504, as the client of a cluster must during an election. Commands need with_idempotency_key().
wire_form retrying_http();
std::string with_idempotency_key(std::string request, const std::string& key);

/// Error `check_failed`, with the first such response, if any request of an HTTP load has failed.
result<void> check_responses(const loop_outcome& outcome);

/// Keeps one request going on each of `connections` keep-alive connections, which are spread evenly over `ports` of
/// 127.0.0.1, for `seconds`, from a thread of its own. `next(connection, count)` makes the text of a connection's
/// count-th request, or an empty text to close the connection. An answer that is no 2xx counts as failed.
/// Errors: `http_load_failed`, with what the socket said.
result<loop_outcome> run_http_load(
    const std::vector<std::uint16_t>& ports, std::uint32_t connections, double seconds,
    const std::function<std::string(std::uint32_t connection, std::uint64_t count)>& next,
    const wire_form& form = plain_http());

/// One request on a connection of its own. Error `http_load_failed`, also if the answer is no 2xx.
result<void> ask_once(std::uint16_t port, const std::string& request);

/// The text of a request as `user`; with a body if there is one.
std::string http_request(std::string_view line, std::string_view user, std::string_view body = {},
                         std::string_view type = "application/json");

/// Reads just enough of an answer to know its status and where it ends: a parser that did more would be measured, too.
/// The size of the first whole answer in `data`; nothing if it is not whole yet.
std::optional<std::size_t> answer_size(std::string_view data);
/// The first digit of its status.
char answer_class(std::string_view answer);

}  // namespace bv::bench
