#pragma once

#include <cstddef>
#include <string>

#include "sim/explore/report.hpp"

namespace bv::tools {

/// Shows a search on standard error: its settings, each warning and finding once, and a status line. On a terminal
/// that line changes in place; otherwise there is one every ten seconds.
class explore_progress {
 public:
  explore_progress();
  void show(const sim::explorer::search_summary& state);
  /// Removes the status line from a terminal.
  void clear();

 private:
  const bool terminal_;
  bool started_ = false, line_shown_ = false;
  std::size_t warnings_shown_ = 0, findings_shown_ = 0;
  double shown_at_seconds_ = 0;
};

/// These print the result on standard output. `report` is the path of the HTML page.
void print_search_text(const sim::explorer::search_summary& summary, const sim::explorer::replay_command_of& replay,
                       const sim::explorer::replay_command_of& inspect, const std::string& report);
void print_search_json(const sim::explorer::search_summary& summary, const sim::explorer::replay_command_of& replay,
                       const std::string& report);

}  // namespace bv::tools
