#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.hpp"

namespace bv::tools::doctor {

/// A problem that the node has recognized itself, such as a warning of /readyz.
struct condition {
  std::string code;
  std::string message = {};  ///< empty: the code's standard text applies

  friend bool operator==(const condition&, const condition&) = default;
};

/// What one node knows about itself.
struct node_facts {
  std::vector<condition> conditions;
  std::map<std::string, std::string> unchecked;  ///< the reason, by the name of the check
  duration clock_offset{};                       ///< positive if the machine's clock is ahead
  timestamp local_backup, bucket_backup;         ///< the newest of each kind; 0 if none is known
  std::map<std::string, timestamp> certificates_end;
  std::int64_t disk_bytes = 0, disk_free_bytes = 0;  ///< 0 and 0 if unknown
  std::optional<std::int64_t> disk_growth_bytes_per_day;
  std::map<std::string, std::string> key_states;  ///< key_usage::state, by the ID of the encryption key

  friend bool operator==(const node_facts&, const node_facts&) = default;
};

/// JSON, for the survey of a cluster. Later versions may add members, but must keep these.
std::string encode_facts(const node_facts& facts);
/// Nothing if the text is not a result of encode_facts().
std::optional<node_facts> decode_facts(std::string_view text);

}  // namespace bv::tools::doctor
