#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <vector>

#include "protocols/command_line/manner.hpp"
#include "protocols/rpc/node_client.hpp"
#include "tools/cli/analytics/export_format.hpp"

namespace bv::tools {

/// Reads the log from an export's cursor to where it ended at start(), and reports the progress.
class export_reader {
 public:
  /// Returns whether the batch has room for more. It runs on the client's thread, while read_batch() waits.
  using event_handler = std::function<result<bool>(const runtime::logged_event&)>;

  /// `node` and `how` must outlive it.
  export_reader(rpc::node_client& node, const client_manner& how, bool may_skip_dropped)
      : node_(node), how_(how), may_skip_dropped_(may_skip_dropped) {}

  /// Checks that the node's log continues the export. `wanted` is not empty.
  /// Errors: `export_diverged`, `export_log_differs`, `export_interrupted`, and the node's.
  result<void> start(const export_state& state, std::vector<runtime::event_interest> wanted);

  /// Passes events to `add` up to the end, or to the end of the page that fills the batch. After an error, position()
  /// may not match them. Errors: `offset_dropped`, `export_interrupted`, those of `add`, and the node's.
  result<void> read_batch(const event_handler& add);

  [[nodiscard]] const runtime::log_cursor& position() const { return position_; }
  [[nodiscard]] bool is_finished() const;

 private:
  result<void> resume(const export_state& state);
  [[nodiscard]] bool lacks_last_event(const export_state& state) const;
  /// Returns whether the batch has room for more.
  result<bool> read_pages(const event_handler& add);
  /// Returns the error, unless skipping dropped events is allowed and can end it.
  result<void> skip_dropped(const error& cause);
  /// As read_log(), but it gives up on a node that has stopped responding.
  result<void> follow(const runtime::log_cursor& after,
                      const std::function<result<bool>(const rpc::followed_events&)>& use);
  void report_progress();

  rpc::node_client& node_;
  const client_manner& how_;
  const bool may_skip_dropped_;
  rpc::follow_request request_;  ///< it skips dropped events only after the node has reported some
  runtime::log_cursor position_, end_;
  std::uint64_t events_before_ = 0;
  std::chrono::steady_clock::time_point reported_at_ = std::chrono::steady_clock::now();
};

}  // namespace bv::tools
