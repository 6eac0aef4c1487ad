#include "protocols/http/negotiation.hpp"

#include <algorithm>
#include <charconv>

#include "protocols/http/core/field_list.hpp"
#include "protocols/http/core/message.hpp"

namespace bv::http {
namespace {

constexpr std::string_view gzip_suffix = "-gzip";

struct weighted {
  std::string_view name;
  bool wanted = true;  // q is not 0
  double weight = 1;
};

weighted parse_weighted(std::string_view part) {
  const auto semicolon = part.find(';');
  weighted parsed{trim(part.substr(0, semicolon))};
  if (semicolon == part.npos) return parsed;
  any_of(part.substr(semicolon + 1), ';', [&](std::string_view parameter) {
    if (parameter.size() < 2 || (parameter[0] != 'q' && parameter[0] != 'Q') || parameter[1] != '=') return false;
    parsed.wanted = parameter.substr(2).find_first_not_of("0.") != parameter.npos;
    std::from_chars(parameter.data() + 2, parameter.data() + parameter.size(), parsed.weight);
    return true;
  });
  return parsed;
}

/// `"x"` or `W/"x"` without the quotes and our suffix; `weak` says which it was.
std::string_view opaque(std::string_view tag, bool& weak) {
  weak = tag.starts_with("W/");
  if (weak) tag.remove_prefix(2);
  if (tag.size() < 2 || tag.front() != '"' || tag.back() != '"') return {};
  tag = tag.substr(1, tag.size() - 2);
  if (tag.ends_with(gzip_suffix)) tag.remove_suffix(gzip_suffix.size());
  return tag;
}

}  // namespace

bool accepts(std::string_view accept, std::string_view media_type) {
  if (trim(accept).empty()) return true;
  const auto group = media_type.substr(0, media_type.find('/'));
  // The most specific range decides: `application/json;q=0, */*` refuses JSON.
  int best = 0;
  bool wanted = false;
  any_of(accept, ',', [&](std::string_view part) {
    const auto range = parse_weighted(part);
    const auto slash = range.name.find('/');
    const bool group_matches = slash != range.name.npos && same_token(range.name.substr(0, slash), group);
    int rank = 0;
    if (same_token(range.name, media_type))
      rank = 3;
    else if (group_matches && range.name.substr(slash) == "/*")
      rank = 2;
    else if (range.name == "*/*" || range.name == "*")
      rank = 1;
    if (rank > best || (rank == best && rank > 0 && range.wanted)) {
      best = rank;
      wanted = range.wanted;
    }
    return false;
  });
  return wanted;
}

double named_weight(std::string_view accept, std::string_view media_type) {
  double highest = 0;
  any_of(accept, ',', [&](std::string_view part) {
    if (const auto range = parse_weighted(part); same_token(range.name, media_type))
      highest = std::max(highest, range.weight);
    return false;
  });
  return highest;
}

bool accepts_gzip(std::string_view accept_encoding) {
  bool by_name = false, by_star = false, named = false;
  any_of(accept_encoding, ',', [&](std::string_view part) {
    const auto coding = parse_weighted(part);
    if (same_token(coding.name, "gzip") || same_token(coding.name, "x-gzip")) {
      named = true;
      by_name = coding.wanted;
    } else if (coding.name == "*") {
      by_star = coding.wanted;
    }
    return false;
  });
  return named ? by_name : by_star;
}

bool is_json(std::string_view content_type) {
  return same_token(trim(content_type.substr(0, content_type.find(';'))), "application/json");
}

bool prefers_representation(std::string_view prefer) {
  return any_of(prefer, ',', [](std::string_view preference) {
    const auto head = trim(preference.substr(0, preference.find(';')));
    return same_token(head, "return=representation") || same_token(head, "return=\"representation\"");
  });
}

unsigned preferred_wait_s(std::string_view prefer, unsigned seconds_max) {
  unsigned seconds = 0;
  any_of(prefer, ',', [&](std::string_view preference) {
    const auto head = preference.substr(0, preference.find(';'));
    const auto equals = head.find('=');
    if (equals == head.npos || !same_token(trim(head.substr(0, equals)), "wait")) return false;
    auto digits = trim(head.substr(equals + 1));
    if (digits.size() > 2 && digits.front() == '"' && digits.back() == '"')
      digits = digits.substr(1, digits.size() - 2);
    if (digits.find_first_not_of("0123456789") != digits.npos) return true;
    for (const char digit : digits) seconds = std::min(seconds * 10 + static_cast<unsigned>(digit - '0'), seconds_max);
    return true;
  });
  return seconds;
}

std::string version_tag(std::uint64_t version) { return '"' + std::to_string(version) + '"'; }

std::string gzip_tag(std::string_view tag) {
  std::string changed(tag);
  if (changed.size() >= 2) changed.insert(changed.size() - 1, gzip_suffix);
  return changed;
}

std::optional<std::string> same_tag(std::string_view if_none_match, std::string_view tag) {
  bool weak = false;
  const auto ours = opaque(tag, weak);
  std::optional<std::string> theirs;
  any_of(if_none_match, ',', [&](std::string_view one) {
    if (one != "*" && (ours.empty() || opaque(one, weak) != ours)) return false;
    theirs = one.ends_with(std::string(gzip_suffix) + '"') ? gzip_tag(tag) : std::string(tag);
    return true;
  });
  return theirs;
}

bool named_versions::contain(std::uint64_t version) const {
  return version > 0 && (any || std::ranges::find(versions, version) != versions.end());
}

result<named_versions> parse_versions(std::string_view text, bool strong, std::string_view field) {
  named_versions named;
  std::string_view unquoted, weak_one;
  any_of(text, ',', [&](std::string_view one) {
    if (one == "*") {
      named.any = true;
      return false;
    }
    const auto inside = one.starts_with("W/") ? one.substr(2) : one;
    if (inside.size() < 2 || inside.front() != '"' || inside.back() != '"') {
      unquoted = inside;
      return true;
    }
    bool weak = false;
    const auto digits = opaque(one, weak);
    if (weak && strong) {
      weak_one = inside;
      return false;
    }
    std::uint64_t version = 0;
    const auto read = std::from_chars(digits.data(), digits.data() + digits.size(), version);
    if (!digits.empty() && read.ec == std::errc() && read.ptr == digits.data() + digits.size())
      named.versions.push_back(version);
    return false;
  });
  // Beside others a weak tag is one that does not match. Alone it is what somebody took for the version.
  const bool only_weak = !weak_one.empty() && !named.any && named.versions.empty();
  if (unquoted.empty() && !only_weak) return named;
  std::string bare(unquoted.empty() ? weak_one : unquoted);
  std::erase(bare, '"');
  return failure(error_kind::invalid, "bad_version_tag", "a version must be quoted: write it as \"" + bare + "\"",
                 std::string(field));
}

}  // namespace bv::http
