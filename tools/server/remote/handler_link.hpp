#pragma once

#include <chrono>
#include <condition_variable>
#include <cstddef>
#include <deque>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <thread>
#include <variant>
#include <vector>

#include "protocols/http_client/connection.hpp"
#include "runtime/entities/remote_type.hpp"
#include "runtime/note.hpp"
#include "tools/server/remote/batch.hpp"
#include "tools/server/remote/hanging_calls.hpp"

namespace bv::remote {

struct link_options {
  std::chrono::milliseconds timeout{2000};  ///< of one request, and of a call's wait for its request
  std::size_t connections = 2;
  std::string authority;      ///< PEM file of who vouches for handlers; empty: the system's authorities
  std::string manifest = {};  ///< the digest of the handler's manifest, if it has one
  std::string name = {};      ///< the handler's address, for messages
  runtime::note_handler notes = {};
};

/// The way to one handler. Each connection has a thread, which takes all calls that have come meanwhile as one batch,
/// and does all that takes time: JSON, waiting, checking. Threads: any.
///
/// After a timeout an empty request tells whether the handler is down or hangs on one of the calls. Those calls are
/// then sent one by one on separate connections, so that the one that hangs is found and delays no batch again.
class handler_link {
 public:
  static constexpr std::size_t calls_per_batch_max = 128;
  /// No call is added to a batch of this size, and no event to a call.
  static constexpr std::size_t batch_size_bytes_max = std::size_t{256} << 10;
  static constexpr std::size_t events_per_call_max = 1000;
  /// Has room for a step with the largest configurable payload, in which JSON escapes every byte.
  static constexpr std::size_t answer_size_bytes_max = std::size_t{64} << 20;
  static constexpr std::size_t waiting_max = 16'384, waiting_size_bytes_max = std::size_t{64} << 20;
  /// A handler that was away and takes this long over the next request still is: nobody else waits for it.
  static constexpr std::chrono::milliseconds doubt_after{100};
  static constexpr std::chrono::milliseconds probe_timeout_max{500};
  /// Health checks are sent to a handler that has not responded for `idle_after`, or whose last request has failed.
  static constexpr std::chrono::seconds health_interval{1}, health_timeout_max{2}, idle_after{5};
  /// A json_call fails with `handler_failed` at this many timeouts of its own. Its sender would retry it without limit,
  /// and each attempt can block the whole handler.
  static constexpr int json_call_timeouts_max = 3;
  /// A call that was held up by a hanging one may wait for this many timeouts instead of one.
  static constexpr int held_up_timeouts_max = 4;

  struct call {
    std::shared_ptr<const handlers_contract> of;  ///< null for a json_call
    std::variant<runtime::remote_type::decision, runtime::remote_type::evolution, json_call> question;
    /// On a thread of the link, or at once. It must not own the link.
    runtime::remote_type::outcome_handler done;
  };

  handler_link(http_client::url to, link_options how) : to_(std::move(to)), how_(std::move(how)) {}
  /// Waits for the requests that are under way.
  ~handler_link();

  /// Errors: those of a batch; `handler_unavailable`, `handler_busy`.
  void send(call what);

  /// Error `handler_unavailable` while the handler fails its health checks. The first call starts them. Does not block.
  result<void> health();

 private:
  using clock = std::chrono::steady_clock;
  struct waiting_call {
    call what;
    std::size_t size_bytes = 0;
    clock::time_point since;
    std::size_t events_sent = 0;  ///< of an evolution, in the present batch
    bool wide = false;            ///< see batch
  };

  /// A queue and the connections that serve it.
  struct lane {
    std::condition_variable changed;
    std::deque<waiting_call> waiting;
    std::vector<std::thread> threads;  ///< from the first call on
  };

  void submit(waiting_call next);
  void submit_after(std::chrono::milliseconds pause, waiting_call next);
  void submit_delayed_calls();
  void work(lane& from);
  /// Nothing if none waits. Fails the calls that have waited too long.
  std::optional<waiting_call> take(lane& from);
  /// False: there was nothing to send.
  bool send_batch(lane& from, http_client::connection& line, bool line_is_old);
  void on_no_answer(std::vector<waiting_call> sent, const error& why, clock::time_point began, bool was_away);
  /// Fails these calls and all that wait.
  void on_away(std::vector<waiting_call> sent, const std::string& cause);
  /// With `guard_` locked.
  void on_answer();
  /// Sends an empty request on a new connection.
  result<void> probe(std::chrono::milliseconds timeout_max);
  void check_health();
  result<std::string> exchange(http_client::connection& line, bool line_is_old, std::string request);
  void go_on(waiting_call one, result<runtime::remote_outcome> said);

  const http_client::url to_;
  const link_options how_;
  std::mutex guard_;
  lane batched_, isolated_;
  hanging_calls hanging_;
  clock::time_point hung_at_;                  ///< when a request last timed out while the handler was up
  clock::time_point answered_at_, failed_at_;  ///< of the latest requests
  /// Follow-ups by the end of their pause: at most one for each code step that is running.
  std::multimap<clock::time_point, waiting_call> delayed_;
  std::condition_variable delayed_changed_;
  std::thread delay_timer_;  ///< from the first follow-up on
  std::thread health_checks_;
  std::condition_variable stop_requested_;
  bool healthy_ = true;
  std::size_t waiting_size_bytes_ = 0;
  std::multiset<clock::time_point> under_way_;  ///< since when
  std::optional<error> away_;                   ///< why the last request failed, if it did
  std::uint64_t next_id_ = 1;
  bool stopping_ = false;
};

}  // namespace bv::remote
