#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "base/schema/cluster/remote_log.hpp"
#include "runtime/cluster/peer_clocks.hpp"
#include "runtime/cluster/standstill.hpp"
#include "runtime/limits.hpp"
#include "runtime/mirror/mirror.hpp"
#include "runtime/region/follow/log_exchange.hpp"

namespace bv::runtime::region {

/// See log_exchange::forwarding(). A request is sent once: whether to retry after a lost link is the client's decision,
/// as with any proxy. Requests of one thread arrive in order while the primary node stays the same. A command carries
/// its arrival time by that node's clock, so a temporary rejection also applies to a delayed copy. Threads: any.
class forwarding_gateway final : public gateway {
 public:
  static constexpr std::size_t in_flight_max = 16'384;
  using sender = std::function<bool(node_id to, const remote_log::frames::content& frame)>;

  /// `options` gives the policy and the first number. The references must stay until close().
  forwarding_gateway(gateway& local, mirror& copy, const clock& time, sender send, const exchange_options& options);

  void ask(command_request request, receipt_handler answer) override;
  void view(view_request request, view_handler answer) override;
  void when_current(timestamp deadline, std::function<void(result<void>)> done) override;

  void set_peers(const std::vector<follow_peer>& peers);
  /// While the mirror applies nothing, a request could succeed but never be answered. It is then rejected with `why`.
  void set_stopped(std::optional<error> why);
  void on_response(node_id from, remote_log::frames::response response);
  void on_link_down(node_id peer);
  /// See log_exchange::on_clock_reading().
  void on_clock_reading(node_id peer, timestamp sent_at);
  /// Fails the requests whose deadline has passed. A long gap between two calls counts as a pause of this process.
  void tick();
  /// Fails the requests in flight, those that wait for the mirror, and all later ones. Sends nothing any more.
  void close();

 private:
  struct forwarded {
    entity_key entity;
    timestamp deadline;
    std::variant<receipt_handler, view_handler> answer;
    node_id primary = {};
  };
  class mirror_waits;

  [[nodiscard]] timestamp deadline_of(timestamp requested) const;
  [[nodiscard]] bool is_rejected(const command_request& request) const;
  void forward(forwarded request, const std::function<remote_log::frames::content(std::uint64_t number)>& frame);
  template <class Outcome>
  void respond_when_applied(std::uint64_t number, forwarded request, Outcome outcome);
  void fail_if(const std::function<bool(const forwarded&)>& affected, const error& why);
  static void fail(const forwarded& request, const error& why);

  gateway& local_;
  mirror& copy_;
  const clock& time_;
  const sender send_;
  const bool rejects_writes_;
  const std::vector<std::string> always_forwarded_types_;
  const limits bounds_ = {};
  const std::shared_ptr<mirror_waits> waits_;  ///< shared with the mirror's handlers, which may outlive this object
  peer_clocks clocks_;
  standstill standstill_;

  mutable std::mutex mutex_;
  node_id primary_;
  std::string primary_url_;
  std::uint64_t next_number_;
  std::map<std::uint64_t, forwarded> in_flight_;
  std::optional<error> stopped_;
  bool closed_ = false;
};

/// The primary's side. `respond` is called once, on any thread.
using response_handler = std::function<void(remote_log::frames::response)>;
void execute_forwarded(gateway& entities, remote_log::frames::forwarded_command command, timestamp now,
                       const response_handler& respond);
void execute_forwarded(gateway& entities, const remote_log::frames::forwarded_view& view, timestamp now,
                       const response_handler& respond);

}  // namespace bv::runtime::region
