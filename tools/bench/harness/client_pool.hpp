#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <vector>

#include "base/bytes.hpp"
#include "base/result.hpp"

namespace bv::bench {

/// Many TCP connections to one port of the loopback, on the calling thread. Error `client_pool_failed`.
class client_pool {
 public:
  /// Returns the size of the first frame in `data`, which may exceed that of `data`, or 0 if it is not yet known.
  using framing = std::size_t (*)(bytes_view data);
  using handler = std::function<void(std::size_t client, bytes_view frame)>;

  static constexpr std::chrono::seconds silence_max{30};

  client_pool(std::uint16_t port, framing frame_size);
  ~client_pool();
  client_pool(const client_pool&) = delete;
  client_pool& operator=(const client_pool&) = delete;

  /// Opens the next connection, and sends `first` on it.
  result<void> connect(bytes_view first);
  /// Opens the first `count` connections, a few at a time. Each sends `first(client)` and waits for a frame that
  /// contains `confirmation`.
  result<void> connect_all(std::size_t count, const std::function<bytes(std::size_t client)>& first,
                           bytes_view confirmation);
  /// What is appended here is sent by run_until().
  bytes& output(std::size_t client);
  /// Calls `done` at least once per `interval`. Fails if a connection closes, or if nothing arrives for `silence_max`.
  result<void> run_until(const std::function<bool()>& done, const handler& on_frame,
                         std::chrono::milliseconds interval = silence_max);

 private:
  struct line {
    int socket;
    bytes input, output;
  };
  result<void> send_all();
  result<void> receive(std::size_t client, const handler& on_frame);

  const std::uint16_t port_;
  const framing frame_size_;
  const int poller_;
  std::vector<line> lines_;
  std::vector<std::size_t> writers_;
  bytes buffer_ = bytes(std::size_t{256} << 10U, '\0');
};

}  // namespace bv::bench
