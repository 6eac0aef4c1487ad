#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "sim/hunt/campaign.hpp"

namespace bv::sim::explorer {

/// The violations that have one signature.
struct finding {
  std::string invariant, signature;
  std::string what;  ///< the message of a run of `failing`
  std::uint64_t count = 1;
  std::uint64_t run = 0;   ///< the number of the first failing run, from 1; 0 if `known`
  double cpu_seconds = 0;  ///< that the search had used by then
  plan failing;
  std::size_t size = 0;     ///< steps and faults before shrinking
  std::string file;         ///< empty if it could not be written
  bool known = false;       ///< an earlier search wrote the file
  bool reproduced = false;  ///< a run of the file had a violation with the signature
};

/// False if it is about what a scenario's author expects, which faults may well prevent.
bool is_general(const violation& broken);

/// The invariant and the start of its message, without IDs, numbers and quotations. Of a crash, the failed assertion.
std::string signature_of(const violation& broken);

/// One bug can cause many different messages, so further ones count towards the invariant's last finding.
inline constexpr std::size_t findings_per_invariant_max = 5;

/// Counts a violation. Returns the finding if it is new, and otherwise null.
finding* add_violation(std::vector<finding>& findings, const violation& broken, const plan& failing);

/// Writes a new finding's scenario into `folder` and sets `file`. The name depends on the signature, and gets a number
/// if a file has it already. Error `file_unwritable`.
result<void> write_finding(finding& found, const std::string& folder);

/// Runs a file that write_finding() wrote and a user may have edited, and ignores any other. A violation is added as a
/// known finding, unless `interrupted` returns true after the run. The run has those of `hosts` with the file's `apps`, or
/// else the first. Errors: the file cannot be read or run.
result<void> replay_finding(std::vector<finding>& findings, const std::string& file,
                            const std::vector<domain_list>& hosts, const campaign_options& campaign,
                            const std::function<bool()>& interrupted);

/// Runs a new finding's scenario to set `reproduced`. If it fails, shrinks it until `stops` returns true, and replaces
/// the file and `what`. A run does not count if `interrupted` returns true after it. Error `file_unwritable`.
result<void> shrink_finding(finding& found, const campaign_options& campaign, const std::function<bool()>& stops,
                            const std::function<bool()>& interrupted);

}  // namespace bv::sim::explorer
