#pragma once

#include <atomic>
#include <functional>
#include <memory>

#include "protocols/http/core/core.hpp"
#include "protocols/http/core/handler.hpp"

namespace bv::http {

/// The port before there is a node behind it, as while that waits for its cluster: /healthz says that the process
/// lives, /readyz and everything else why nothing is served yet. A server takes it over without closing the port.
class early_server final : private handler {
 public:
  /// `why`: what is waited for; called on connections' threads, must not block. Errors: as core's.
  static result<std::unique_ptr<early_server>> start(core_options options, std::function<error()> why);
  /// Open from the start.
  static result<std::unique_ptr<early_server>> start(core_options options, handler& app);

  /// From here on all requests are `app`'s, which must outlive this.
  void open(handler& app) { behind_.store(&app, std::memory_order_release); }
  [[nodiscard]] core& sockets() { return *listening_; }

 private:
  explicit early_server(std::function<error()> why) : why_(std::move(why)) {}
  static result<std::unique_ptr<early_server>> listen(core_options options, std::unique_ptr<early_server> made);
  void on_request(const request& asked, responder answer) override;
  bool is_probe(const request& asked) const override;
  bool reads_as_it_comes(std::string_view path, std::string_view content_type) const override;
  std::optional<response> refusal_for(std::string_view content_type, const error& why) const override;

  const std::function<error()> why_;
  std::atomic<handler*> behind_{nullptr};
  std::unique_ptr<core> listening_;  // last: it ends first
};

}  // namespace bv::http
