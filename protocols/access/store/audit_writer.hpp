#pragma once

#include <condition_variable>
#include <deque>
#include <map>
#include <memory>
#include <mutex>
#include <optional>

#include "protocols/edge/door/checks.hpp"
#include "protocols/identity/contracts/audit.hpp"

namespace bv::access {

/// Takes what the door and the provider have to tell into the tenants' audit trails: many entries with one command, each
/// once. Nobody waits for it, so a crash loses those of the last moment. Threads: any.
class audit_writer : public std::enable_shared_from_this<audit_writer> {
 public:
  /// More are counted, and the trail tells how many.
  static constexpr std::size_t waiting_max = 100'000;

  explicit audit_writer(runtime::gateway& entities) : entities_(entities) {}

  void note(const edge::noteworthy& what, timestamp at);
  /// Begins to send what waits; what has failed, again.
  void flush();
  /// That, and waits for it. Nothing is sent afterwards.
  void close(std::chrono::milliseconds at_most);
  [[nodiscard]] std::uint64_t lost() const;

 private:
  struct trail {
    std::deque<identity::audit::entry> waiting;
    std::uint64_t lost = 0;
    std::optional<runtime::command_request> unanswered;
    bool under_way = false;
  };
  void send(const std::string& tenant, std::size_t waiting_min);

  runtime::gateway& entities_;
  mutable std::mutex guard_;
  std::condition_variable answered_;
  std::map<std::string, trail, std::less<>> trails_;
  std::size_t waiting_ = 0;
  std::uint64_t lost_ = 0;
  bool closing_ = false, closed_ = false;
};

}  // namespace bv::access
