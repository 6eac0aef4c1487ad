#pragma once

#include <optional>
#include <string>
#include <utility>

#include "base/result.hpp"

namespace bv::tools {

/// The file `.bv-dev` in the current directory. `bv dev` locks it while it runs, and writes the path of its node's
/// socket into it, so that client commands in that directory find the node. Without the lock, the file has no effect.
class dev_marker {
 public:
  /// Errors: `already_running`, `file_unwritable`.
  static result<dev_marker> acquire();
  dev_marker(dev_marker&& other) noexcept : file_(std::exchange(other.file_, -1)) {}
  ~dev_marker();

  void publish(const std::string& socket) const;

  /// The socket of the `bv dev` that runs in the current directory. During a reload, it waits for the socket.
  static std::optional<std::string> find_socket();

 private:
  explicit dev_marker(int file) : file_(file) {}
  int file_;
};

}  // namespace bv::tools
