#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"

namespace bv::http {

// What client and server agree on by header fields (RFC 9110 sections 8.8, 12 and 13, RFC 7240).

/// Whether an Accept field allows the media type. No field allows everything.
bool accepts(std::string_view accept, std::string_view media_type);
/// The highest weight with which an Accept field names the media type itself; 0 if only a wildcard covers it.
double named_weight(std::string_view accept, std::string_view media_type);
/// Whether an Accept-Encoding field names gzip (or everything) with a weight above 0.
bool accepts_gzip(std::string_view accept_encoding);
/// application/json, with or without parameters.
bool is_json(std::string_view content_type);
/// Whether a Prefer field holds `return=representation`.
bool prefers_representation(std::string_view prefer);
/// So long a request waits for a saga at most: well inside the time that HTTP gives an answer.
inline constexpr unsigned wait_s_max = 20;
/// The seconds of its first `wait=N` (RFC 7240, 4.3), `seconds_max` at most; 0 if there is none, or that is no number.
unsigned preferred_wait_s(std::string_view prefer, unsigned seconds_max);

/// `"7"`: the tag of version 7.
std::string version_tag(std::uint64_t version);
/// The tag of the gzip form of what `tag` names: another sequence of bytes needs another tag.
std::string gzip_tag(std::string_view tag);
/// The tag as a client that names it in If-None-Match has it,
/// packed or not; nothing if it names another. `*` names every one.
std::optional<std::string> same_tag(std::string_view if_none_match, std::string_view tag);
inline bool names_tag(std::string_view if_none_match, std::string_view tag) {
  return same_tag(if_none_match, tag).has_value();
}

/// The versions that an If-Match or If-None-Match field of a command names.
struct named_versions {
  bool any = false;                     ///< `*`: whichever, if there is one
  std::vector<std::uint64_t> versions;  ///< tags that are no version of ours match nothing
  [[nodiscard]] bool contain(std::uint64_t version) const;
};
/// `strong`: weak tags match nothing (RFC 9110, 13.1.1). Error `bad_version_tag`: a tag without quotes.
result<named_versions> parse_versions(std::string_view text, bool strong, std::string_view field);

}  // namespace bv::http
