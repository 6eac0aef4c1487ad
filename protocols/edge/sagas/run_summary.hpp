// What the users of a run may know of it. The workflow chooses what it publishes and returns. Its input, its steps and
// the messages of other failures than its own rejection can hold internals, and are left out.
#pragma once

#include <span>
#include <string>
#include <string_view>

namespace bv::sagas::run {
struct state;
}

namespace bv::edge {

struct run_summary {
  std::string json;  ///< `BvRunSummary` of /openapi.json, on one line
  bool has_ended = false;
  bool is_parked = false;
};

/// Attributes are for operators, who list runs by them, so users do not get them.
run_summary summarize_run(std::string_view id, const sagas::run::state& run, bool with_attributes);

[[nodiscard]] bool has_run_ended(const sagas::run::state& run);

/// Whether one of the principals is a participant, or the owner of a run that its owner may read.
[[nodiscard]] bool is_run_reader(const sagas::run::state& run, std::span<const std::string> principals);

/// A text that a workflow has given as JSON, on one line. Empty becomes null, and other text a string.
std::string workflow_json(std::string_view text);

}  // namespace bv::edge
