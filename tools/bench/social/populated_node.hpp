#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "tools/bench/harness/http_load.hpp"
#include "tools/bench/loads/shop.hpp"
#include "tools/server/processes/process_cluster.hpp"

namespace bv::bench {

/// The principal of the user with this number. Each user is an OAuth client with the role `customer`.
std::string principal_of_user(std::uint64_t user);

/// A user's command to an entity, for a population.
template <class Contract>
runtime::command_request command_by(std::uint64_t user, std::string_view id,
                                    const typename Contract::command_type& command) {
  auto made = request<Contract>(Contract::reflection().name(), id, command);
  made.from = {.principal = principal_of_user(user), .source = runtime::origin::credential};
  return made;
}

/// Commands that run concurrently.
struct population_step {
  std::uint64_t count;
  std::function<runtime::command_request(std::uint64_t number)> command;
};
/// The initial data of a node. A step starts when reactions and read models have caught up with the previous one.
using population = std::vector<population_step>;

/// A node process in auth mode jwt, with rate limits that are counted but never reached.
class populated_node {
 public:
  /// Writes the data through an in-process node, which is faster than any protocol, with personal data encrypted. Then
  /// starts the process on that data, so its caches are empty, and gets a token for each of the first `logins` users.
  static result<populated_node> start(const std::string& folder, const population& data, std::uint64_t logins,
                                      std::uint64_t connections_max);

  [[nodiscard]] std::uint16_t port() const { return nodes_[0].place().http_port; }
  [[nodiscard]] int pid() const { return nodes_[0].pid(); }
  /// The user's `Authorization` header line.
  [[nodiscard]] const std::string& login(std::uint64_t user) const { return logins_[user]; }

  using request_maker = std::function<std::string(std::uint64_t number)>;
  /// Returns whether the response to a request is as expected.
  using response_check = std::function<bool(std::uint64_t number, std::string_view response, float latency_ms)>;
  /// Sends HTTP requests, numbered from 0, until `request` returns an empty text. Error `check_failed`, with the first
  /// response that is not 2xx or fails `check`.
  result<loop_outcome> send(std::uint32_t connections, const request_maker& request, const response_check& check) const;

 private:
  explicit populated_node(processes::process_cluster nodes) : nodes_(std::move(nodes)) {}
  result<void> log_in(std::uint64_t count, const std::string& secret);

  processes::process_cluster nodes_;
  std::vector<std::string> logins_;
};

/// A check that a response contains `text`.
populated_node::response_check containing(std::string text);
std::size_t count_occurrences(std::string_view text, std::string_view part);
/// The text between the first `prefix` and the next quotation mark, or an empty text.
std::string_view json_text_after(std::string_view json, std::string_view prefix);

}  // namespace bv::bench
