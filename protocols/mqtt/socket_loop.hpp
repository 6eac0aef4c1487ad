// More threads for sockets. The broker runs on the server's thread, and system calls and TLS take most of the time, so
// a socket can live on another loop. The two sides of such a connection exchange buffers, and wake each other once for
// all connections that have something new.
#pragma once

#include <mutex>

#include "protocols/mqtt/server_thread.hpp"

namespace bv::mqtt {

class socket_loop {
 public:
  /// A connection as the socket's side sees it. The members are those of `connection`. Loop's thread only.
  class proxy;

  /// `home` must outlive it.
  explicit socket_loop(server_thread& home);
  /// Closes its sockets. The server's thread must have ended.
  ~socket_loop();

  [[nodiscard]] boost::asio::io_context& io() { return io_; }

  /// What the two sides share.
  class channel;
  /// Creates the server's side of a connection. Server's thread.
  std::shared_ptr<channel> open(peer from, edge::lease place);

 private:
  /// The channels that one side has to look at.
  struct mailbox {
    std::mutex guard;
    std::vector<std::shared_ptr<channel>> channels;

    /// Whether it was empty.
    bool add(std::shared_ptr<channel> changed);
    std::vector<std::shared_ptr<channel>> take();
  };

  void wake_server(std::shared_ptr<channel> changed);
  void wake_socket(std::shared_ptr<channel> changed);
  void advance_sockets();

  server_thread& home_;
  mailbox for_server_, for_sockets_;
  boost::asio::io_context io_{1};
  std::thread thread_;
};

class socket_loop::proxy {
 public:
  /// `changed` is as for a connection. `aborted` is called when the socket must close at once.
  proxy(std::shared_ptr<channel> shared, std::function<std::string_view()> certified, std::function<void()> changed,
        std::function<void()> aborted);
  ~proxy();
  proxy(const proxy&) = delete;
  proxy& operator=(const proxy&) = delete;

  void receive(bytes_view data);
  void end_input();
  [[nodiscard]] bool wants_input() const;
  void take_output(bytes& into);
  [[nodiscard]] bool closed() const { return closed_; }

 private:
  friend class socket_loop;

  const std::shared_ptr<channel> channel_;
  std::function<std::string_view()> certified_;  ///< until the first input
  const std::function<void()> changed_, aborted_;
  bool closed_ = false;  ///< and the last output has been taken
};

}  // namespace bv::mqtt
