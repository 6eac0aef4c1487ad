// https://www.postgresql.org/docs/15/libpq-async.html
#include "protocols/postgres/connection.hpp"

#include <libpq-fe.h>

#include <array>

#include "protocols/tls/system_authorities.hpp"

namespace bv::postgres {
namespace {

constexpr std::size_t copy_chunk_bytes = std::size_t{256} << 10;
/// OpenSSL can hold decrypted bytes that libpq has not taken, and the socket does not show them.
constexpr std::chrono::milliseconds socket_wait_max{100};
/// libpq 15 has no name for the system's trust store.
constexpr const char* system_authorities = "/etc/ssl/certs/ca-certificates.crt";
/// Replaces libpq's default files in the home directory.
constexpr const char* absent_file = "/nonexistent";

/// A lock that lasts is reported as a problem. A node that vanishes must not keep its locks.
constexpr const char* session_settings =
    "SET lock_timeout = '5s'; SET idle_in_transaction_session_timeout = '30s'; SET tcp_keepalives_idle = 10;"
    "SET tcp_keepalives_interval = 5; SET tcp_keepalives_count = 3; SET jit = off;"
    "SET default_transaction_isolation = 'read committed'; SET statement_timeout = ";

std::string first_line_of(std::string_view text) { return std::string(text.substr(0, text.find('\n'))); }

tl::unexpected<error> cannot_connect(const std::string& cause) {
  return failure(error_kind::unavailable, "postgres_unreachable", cause);
}

tl::unexpected<error> connection_lost(const std::string& cause) {
  return failure(error_kind::unavailable, "postgres_connection_lost", cause);
}

/// The message is stored and logged, so it must not quote a row. An error's details do, and so do errors of class 22.
tl::unexpected<error> error_in(const PGresult* failed) {
  const char* const state = PQresultErrorField(failed, PG_DIAG_SQLSTATE);
  const char* const message = PQresultErrorField(failed, PG_DIAG_MESSAGE_PRIMARY);
  if (!state || !message) return connection_lost(first_line_of(PQresultErrorMessage(failed)));
  const std::string_view code = state;
  const std::string text = code.starts_with("22") ? "a value does not fit its column; see the server's log" : message;
  if (code.starts_with("57P")) return connection_lost(text);  // the server shuts down
  return failure(error_kind::unavailable, "postgres_rejected", text + " (SQLSTATE " + state + ")");
}

PGconn* start_connecting(const settings& config, const config::listen_address& server, const std::string& password) {
  const auto port = std::to_string(server.port);
  const char* const verification = config.verify_host ? "verify-full" : "verify-ca";
  const auto authority = openssl::authorities_file(config.authority);
  const auto file = [](const std::string& name, const char* otherwise) {
    return name.empty() ? otherwise : name.c_str();
  };
  const std::initializer_list<std::array<const char*, 2>> parameters{
      {"host", server.host.c_str()},
      {"port", port.c_str()},
      {"dbname", config.database.c_str()},
      {"user", config.username.c_str()},
      {"password", password.c_str()},
      {"passfile", absent_file},
      {"sslmode", config.tls ? verification : "disable"},
      {"sslrootcert", file(authority, system_authorities)},
      {"sslcert", file(config.certificate, absent_file)},
      {"sslkey", file(config.key, absent_file)},
      {"sslpassword", "none"},  // otherwise an encrypted key makes OpenSSL prompt
      {"gssencmode", "disable"},
      {"target_session_attrs", "read-write"},
      {"client_encoding", "UTF8"},
      {"application_name", "bitvelocity"},
      {nullptr, nullptr}};
  std::vector<const char*> keywords, values;
  for (const auto& [keyword, value] : parameters) {
    keywords.push_back(keyword);
    values.push_back(value);
  }
  return PQconnectStartParams(keywords.data(), values.data(), /*expand_dbname=*/0);
}

}  // namespace

connection::connection(pg_conn* started, std::chrono::milliseconds timeout, const connector::poller& waiter)
    : link_(started, PQfinish), timeout_(timeout), waiter_(waiter) {}

/// libpq takes a list of hosts, but a connection that does not block never gives up on one that is silent.
result<std::unique_ptr<connection>> connection::open(const settings& config, const std::string& password,
                                                     const connector::poller& waiter) {
  auto opened = open_server(config, config.server, password, waiter);
  for (const auto& standby : config.standbys) {
    if (opened || waiter.stopping()) break;
    const auto earlier_causes = opened.error().message + "; ";
    opened = open_server(config, standby, password, waiter);
    if (!opened) opened.error().message.insert(0, earlier_causes);
  }
  return opened;
}

result<std::unique_ptr<connection>> connection::open_server(const settings& config,
                                                            const config::listen_address& server,
                                                            const std::string& password,
                                                            const connector::poller& waiter) {
  std::unique_ptr<connection> opened(
      new connection(start_connecting(config, server, password), config.timeout, waiter));
  BV_TRY(opened->log_in());
  const char* const encoding = PQparameterStatus(opened->link_.get(), "server_encoding");
  if (!encoding || std::string_view(encoding) != "UTF8")
    return failure(error_kind::invalid, "postgres_rejected", "the database's encoding must be UTF8");
  BV_TRY(opened->run(session_settings + std::to_string(config.timeout.count())));
  return opened;
}

result<void> connection::log_in() {
  auto* const link = link_.get();
  if (PQstatus(link) == CONNECTION_BAD) return cannot_connect(first_line_of(PQerrorMessage(link)));
  PQsetNoticeProcessor(
      link, [](void*, const char*) {}, nullptr);
  PQsetErrorVerbosity(link, PQERRORS_TERSE);
  const auto deadline = connector::steady_now() + timeout_;
  for (auto step = PGRES_POLLING_WRITING; step != PGRES_POLLING_OK;) {
    if (step == PGRES_POLLING_FAILED) return cannot_connect(first_line_of(PQerrorMessage(link)));
    if (waiter_.stopping() || connector::steady_now() >= deadline)
      return cannot_connect(std::string(PQhost(link)) + ':' + PQport(link) + " did not accept a connection in time");
    const short events = step == PGRES_POLLING_READING ? POLLIN : POLLOUT;
    if (waiter_.wait({{PQsocket(link), events, 0}}, deadline)) step = PQconnectPoll(link);
  }
  if (PQsetnonblocking(link, 1) != 0) return lost();
  return {};
}

tl::unexpected<error> connection::lost() const { return connection_lost(first_line_of(PQerrorMessage(link_.get()))); }

result<void> connection::exchange(short events, connector::instant deadline) {
  const auto now = connector::steady_now();
  if (waiter_.stopping() || now >= deadline) return connection_lost("the server did not respond in time");
  waiter_.wait({{PQsocket(link_.get()), events, 0}}, now + socket_wait_max);
  if (PQconsumeInput(link_.get()) == 0) return lost();
  return {};
}

result<void> connection::flush() {
  for (const auto deadline = connector::steady_now() + timeout_;;) {
    const int pending = PQflush(link_.get());
    if (pending == 0) return {};
    if (pending < 0) return lost();
    BV_TRY(exchange(POLLIN | POLLOUT, deadline));
  }
}

result<connection::response> connection::next_response() {
  BV_TRY(flush());
  for (const auto deadline = connector::steady_now() + timeout_; PQisBusy(link_.get()) != 0;)
    BV_TRY(exchange(POLLIN, deadline));
  response next(PQgetResult(link_.get()), PQclear);
  if (next && PQresultStatus(next.get()) == PGRES_FATAL_ERROR) return error_in(next.get());
  return next;
}

result<row_list> connection::remaining_rows() {
  row_list rows;
  for (;;) {
    BV_ASSIGN(const auto next, next_response());
    if (!next) return rows;
    for (int row = 0; row < PQntuples(next.get()); ++row) {
      auto& values = rows.emplace_back();
      for (int column = 0; column < PQnfields(next.get()); ++column)
        values.emplace_back(PQgetvalue(next.get(), row, column));
    }
  }
}

result<row_list> connection::run(const std::string& statements) {
  if (PQsendQuery(link_.get(), statements.c_str()) == 0) return lost();
  return remaining_rows();
}

result<void> connection::copy(const std::string& statement, std::string_view data) {
  if (PQsendQuery(link_.get(), statement.c_str()) == 0) return lost();
  BV_TRY(next_response());
  while (!data.empty()) {
    const auto chunk = data.substr(0, copy_chunk_bytes);
    if (PQputCopyData(link_.get(), chunk.data(), static_cast<int>(chunk.size())) != 1) return lost();
    data.remove_prefix(chunk.size());
    BV_TRY(flush());
  }
  if (PQputCopyEnd(link_.get(), nullptr) != 1) return lost();
  BV_TRY(remaining_rows());
  return {};
}

}  // namespace bv::postgres
