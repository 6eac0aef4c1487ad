#pragma once

#include <chrono>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/connector/poller.hpp"
#include "protocols/postgres/settings.hpp"

struct pg_conn;
struct pg_result;

namespace bv::postgres {

/// Values as text. NULL is empty.
using row_list = std::vector<std::vector<std::string>>;

/// A connection that waits only in its poller, so that another thread can interrupt it. After an error it is unusable.
/// Errors: `postgres_connection_lost`, `postgres_rejected`. Threads: one at a time.
class connection {
 public:
  /// Connects to the first server that accepts writes. `waiter` must outlive it. Error also `postgres_unreachable`.
  static result<std::unique_ptr<connection>> open(const settings& config, const std::string& password,
                                                  const connector::poller& waiter);

  /// Runs one or more statements, and returns the rows of all of them.
  result<row_list> run(const std::string& statements);
  /// Runs a statement COPY FROM STDIN.
  result<void> copy(const std::string& statement, std::string_view data);

 private:
  using response = std::unique_ptr<pg_result, void (*)(pg_result*)>;

  connection(pg_conn* started, std::chrono::milliseconds timeout, const connector::poller& waiter);

  static result<std::unique_ptr<connection>> open_server(const settings& config, const config::listen_address& server,
                                                         const std::string& password, const connector::poller& waiter);
  result<void> log_in();
  result<void> exchange(short events, connector::instant deadline);
  result<void> flush();
  /// Null after the last one.
  result<response> next_response();
  result<row_list> remaining_rows();
  [[nodiscard]] tl::unexpected<error> lost() const;

  const std::unique_ptr<pg_conn, void (*)(pg_conn*)> link_;
  const std::chrono::milliseconds timeout_;
  const connector::poller& waiter_;
};

}  // namespace bv::postgres
