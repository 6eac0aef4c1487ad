#include "actors/devices/telemetry/views/labels.hpp"

#include <re2/re2.h>

#include <algorithm>
#include <bitvelocity/toolkit/rules.hpp>
#include <bitvelocity/toolkit/strings.hpp>

#include "actors/devices/telemetry/contracts/exact_value.hpp"

namespace bv::telemetry {
namespace {

tagged_name split_at_commas(std::string_view name, bool has_escapes) {
  tagged_name split;
  for (bool is_first = true, is_last = false; !is_last; is_first = false) {
    std::string part;
    auto equals = std::string::npos;
    for (; !name.empty() && name.front() != ','; name.remove_prefix(1)) {
      if (name.front() == '=') equals = std::min(equals, part.size());
      if (has_escapes && name.front() == '\\' && name.size() > 1) name.remove_prefix(1);
      part += name.front();
    }
    is_last = name.empty();
    name.remove_prefix(is_last ? 0 : 1);
    if (is_first)
      split.metric = std::move(part);
    else if (equals != std::string::npos && equals > 0)
      split.tags.push_back({part.substr(0, equals), part.substr(equals + 1)});
    else
      (split.tags.empty() ? split.metric : split.tags.back().value).append(",").append(part);
  }
  return split;
}

/// Punctuation becomes `_`, and a byte outside ASCII `_` with two hexadecimal digits.
std::string prometheus_name(std::string_view text, bool allows_colon) {
  constexpr std::string_view digits = "0123456789abcdef";
  const auto is_digit = [](char c) { return c >= '0' && c <= '9'; };
  std::string name(text.empty() || is_digit(text.front()) ? "_" : "");
  for (const char c : text) {
    const bool is_letter = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
    name += is_letter || is_digit(c) || (c == ':' && allows_colon) ? c : '_';
    if (const auto byte = static_cast<unsigned char>(c); byte >= 0x80)
      name.append({digits[byte / 16], digits[byte % 16]});
  }
  return name;
}

}  // namespace

tagged_name split_series_name(std::string_view name) {
  auto split = split_at_commas(name, true);
  const bool is_in_bucket = !split.tags.empty() && split.tags.front().key == bucket_tag;
  return is_in_bucket || name.find('\\') == name.npos ? split : split_at_commas(name, false);
}

std::string_view tag_value(const tag_list& tags, std::string_view key) {
  const auto found = std::ranges::find(tags, key, &series::bv_series_tag::key);
  return found == tags.end() ? std::string_view() : found->value;
}

void add_label(tag_list& labels, std::string key, std::string value) {
  const auto place = [&] { return std::ranges::lower_bound(labels, key, {}, &series::bv_series_tag::key); };
  while (place() != labels.end() && place()->key == key) key.insert(0, "exported_");
  const auto at = place();
  labels.insert(at, {std::move(key), std::move(value)});
}

tag_list labels_of(std::string_view device, std::string_view name) {
  auto [metric, tags] = split_series_name(name);
  tag_list labels{{"__name__", prometheus_name(metric, true)}, {"device", std::string(device)}};
  for (auto& [key, value] : tags)
    if (!value.empty()) add_label(labels, prometheus_name(key, false), std::move(value));
  return labels;
}

result<label_matcher> label_matcher::parse(std::string_view text) {
  const auto invalid = [&](const std::string& reason) {
    return common::malformed("selector_invalid", "'" + schema::valid_prefix(text, 48) + "' " + reason, "match");
  };
  const auto key_size = std::min(text.find_first_of("=!"), text.size());
  const auto sign = text.substr(key_size, 2);
  const bool is_expression = sign == "=~" || sign == "!~";
  label_matcher parsed;
  parsed.negated_ = sign.starts_with('!');
  if (key_size == 0 || sign.empty() || (parsed.negated_ && !is_expression && sign != "!="))
    return invalid("must be a label, one of = != =~ !~, and a value");
  parsed.key_ = text.substr(0, key_size);
  const auto value = text.substr(key_size + (is_expression || parsed.negated_ ? 2 : 1));
  parsed.value_ = value.substr(value.starts_with(' ') ? 1 : 0);
  if (!is_expression) return parsed;
  parsed.expression_ = std::make_shared<const re2::RE2>(parsed.value_, re2::RE2::Quiet);
  if (!parsed.expression_->ok()) return invalid("has no valid regular expression of RE2");
  return parsed;
}

bool label_matcher::matches(const tag_list& labels) const {
  const auto value = tag_value(labels, key_);
  return negated_ != (expression_ ? re2::RE2::FullMatch({value.data(), value.size()}, *expression_) : value == value_);
}

std::optional<std::string> label_matcher::required_value(std::string_view key) const {
  return key == key_ && !negated_ && !expression_ ? std::optional(value_) : std::nullopt;
}

}  // namespace bv::telemetry
