#pragma once

#include <cstdint>
#include <utility>

#include "base/result.hpp"

namespace bv::processes {

/// A port of the loopback that nobody else is given for as long as this lives, for a program that can't be told to take
/// any: the nodes of a cluster must know each other's ports before the first one runs. Held by a socket that is bound
/// and does not listen. The system gives such a port neither to those who ask for any nor to those who connect, and a
/// program of ours can listen there, again and again, for its sockets say SO_REUSEADDR as this one does.
class reserved_port {
 public:
  /// Error `no_free_port`.
  static result<reserved_port> take();

  reserved_port(reserved_port&& other) noexcept : socket_(std::exchange(other.socket_, -1)), number_(other.number_) {}
  reserved_port& operator=(reserved_port&& other) noexcept {
    std::swap(socket_, other.socket_);
    std::swap(number_, other.number_);
    return *this;
  }
  ~reserved_port();

  [[nodiscard]] std::uint16_t number() const { return number_; }

 private:
  reserved_port(int socket, std::uint16_t number) : socket_(socket), number_(number) {}

  int socket_;
  std::uint16_t number_;
};

}  // namespace bv::processes
