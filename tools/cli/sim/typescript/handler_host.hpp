#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <string>

#include "tools/cli/dev/observed_process.hpp"

namespace bv::tools {

/// The Node.js process that runs the handler in the working directory for all runs of one command (handler_host.cjs).
/// It ends with this object, or with this process. It needs no thread here, so this process can fork. One thread.
class handler_host {
 public:
  /// Returns when the handler has called serve(). Errors: `handler_not_started`, `no_process`.
  static result<std::shared_ptr<handler_host>> start(std::chrono::milliseconds call_timeout);

  /// Sends a request of the handler protocol, and blocks until its response. Each process has its own instance of the
  /// handler. Error `handler_failed` if that ends or hangs; all later requests of this process then fail at once.
  result<std::string> exchange(const std::string& request);

  /// Error `handler_ended` if the Node.js process is gone. Only for the process that has started it.
  result<void> check_running();

 private:
  explicit handler_host(std::chrono::milliseconds call_timeout);
  result<void> lease_worker();
  result<std::string> ask_worker(const std::string& request);

  const std::chrono::milliseconds call_timeout_;
  const std::string address_;  ///< of an abstract socket, which leaves no file behind
  std::optional<processes::child_process> process_;
  int leased_by_ = 0;  ///< the ID of the process that the following belong to
  dev::owned_descriptor lease_, worker_;
  std::optional<error> broken_;
};

}  // namespace bv::tools
