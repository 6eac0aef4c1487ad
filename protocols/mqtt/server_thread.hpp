#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <map>
#include <memory>
#include <optional>
#include <string_view>
#include <thread>

#include "protocols/edge/shares/bulkhead.hpp"
#include "protocols/mqtt/domain/server/server.hpp"

namespace bv::mqtt {

/// For a thread that writes to sockets, because OpenSSL does so without MSG_NOSIGNAL.
void block_sigpipe();

/// Carries one connection's bytes. Server's thread only.
class transport {
 public:
  virtual ~transport() = default;
  /// Closes at once, and calls server_thread::remove().
  virtual void abort() = 0;
};

/// Runs the server on one thread, with the machine's clocks, and owns its transports.
class server_thread {
 public:
  using job = std::function<void()>;

  /// Sets `post` and `uptime` of the environment. `counts` must outlive it.
  server_thread(server_environment env, server_counters& counts, std::size_t connections_max, const edge::shares& each);
  /// stop()
  ~server_thread();

  /// Runs jobs on the thread, and returns false once that has ended. The function is for any thread, and may outlive this.
  [[nodiscard]] std::function<bool(job)> poster() const;
  /// Runs a job and waits for it.
  void run(const job& work);
  /// Disconnects all clients, gives their sessions some time to be written, and ends the thread. Idempotent.
  void stop();

  // On the thread.

  [[nodiscard]] boost::asio::io_context& io() { return io_; }
  [[nodiscard]] server& host() { return *server_; }
  /// A place for a connection from that address; as bulkhead::hold(). A rejection is counted and logged.
  result<edge::lease> admit(std::string_view address, std::size_t free_max = SIZE_MAX);
  void add(std::shared_ptr<transport> client, edge::lease place) {
    transports_.emplace(std::move(client), std::move(place));
  }
  void remove(const std::shared_ptr<transport>& client) { transports_.erase(client); }

 private:
  struct gate;

  void schedule_tick();
  void stop_when_idle(std::chrono::steady_clock::time_point latest);

  boost::asio::io_context io_{1};
  const std::shared_ptr<gate> gate_;
  const std::shared_ptr<edge::bulkhead> places_;
  boost::asio::steady_timer timer_{io_}, stop_timer_{io_};
  std::optional<server> server_;
  std::map<std::shared_ptr<transport>, edge::lease> transports_;
  std::thread thread_;
};

}  // namespace bv::mqtt
