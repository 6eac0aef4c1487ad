// https://docs.influxdata.com/influxdb/v2/reference/syntax/line-protocol/
//
//   measurement[,tag=value...] field=value[,field=value...] [timestamp]
//
// A line is split first and written afterwards, because its time comes last. The parts are views of the input with
// their escapes, and all buffers are reused, so a valid line allocates nothing.

#include "actors/devices/adapters/telemetry/formats/line_protocol.hpp"

#include <algorithm>
#include <charconv>
#include <string>
#include <vector>

#include "actors/devices/adapters/telemetry/formats/limits.hpp"
#include "actors/devices/adapters/telemetry/formats/point_writer.hpp"
#include "actors/devices/adapters/telemetry/formats/values.hpp"
#include "actors/devices/telemetry/contracts/exact_value.hpp"

namespace bv::telemetry {
namespace {

struct key_value {
  std::string_view key, value;
};

struct line_parts {
  std::string_view measurement, time;
  std::vector<key_value> tags, fields;
  std::string_view open_string;  ///< from its quote on, if the line ends within a string
};

/// Removes and returns the text before the first unescaped comma or space, or `=` if `ends_at_equals`.
std::string_view take_token(std::string_view& rest, bool ends_at_equals) {
  std::size_t size = 0;
  for (; size < rest.size(); ++size) {
    const char c = rest[size];
    if (c == ',' || c == ' ' || (c == '=' && ends_at_equals)) break;
    if (c == '\\' && size + 1 < rest.size()) ++size;
  }
  const auto token = rest.substr(0, size);
  rest.remove_prefix(size);
  return token;
}

/// Removes and returns a string with its quotes. Returns an empty view if the closing quote is missing.
std::string_view take_string(std::string_view& rest) {
  for (std::size_t at = 1; at < rest.size(); ++at) {
    if (rest[at] == '\\') {
      ++at;
    } else if (rest[at] == '"') {
      const auto token = rest.substr(0, at + 1);
      rest.remove_prefix(at + 1);
      return token;
    }
  }
  return {};
}

bool take_character(std::string_view& rest, char wanted) {
  if (!rest.starts_with(wanted)) return false;
  rest.remove_prefix(1);
  return true;
}

/// A backslash before a character that is not in `escaped` is literal.
void append_unescaped(std::string& to, std::string_view token, std::string_view escaped = ", =\\") {
  for (auto at = token.find('\\'); at != std::string_view::npos; at = token.find('\\')) {
    const bool escapes = at + 1 < token.size() && escaped.find(token[at + 1]) != std::string_view::npos;
    to.append(token.substr(0, at)).push_back(token[escapes ? at + 1 : at]);
    token.remove_prefix(at + (escapes ? 2 : 1));
  }
  to.append(token);
}

/// Escapes the separators of a series name from `start` on.
void escape_separators(std::string& name, std::size_t start) {
  constexpr std::string_view separators = ",=\\";
  if (name.find_first_of(separators, start) == name.npos) return;
  const auto plain = name.substr(start);
  name.resize(start);
  for (const char c : plain) name.append(separators.find(c) == separators.npos ? "" : "\\").push_back(c);
}

tl::unexpected<error> malformed_line(std::string message) {
  return failure(error_kind::invalid, "record_invalid", std::move(message));
}

result<void> split_fields(std::string_view& rest, line_parts& parts) {
  auto& fields = parts.fields;
  do {
    const auto key = take_token(rest, true);
    if (key.empty() || !take_character(rest, '=')) {
      const bool decimal_comma = !fields.empty() && parse_number(key) && parse_number(fields.back().value);
      return malformed_line("expected a field such as temperature=21.5 at '" + excerpt(key.empty() ? rest : key) + "'" +
                            (decimal_comma ? "; write decimals with a point" : ""));
    }
    const bool quoted = rest.starts_with('"');
    const auto value = quoted ? take_string(rest) : take_token(rest, false);
    if (value.empty() && quoted) parts.open_string = rest;
    if (value.empty())
      return malformed_line("the field '" + excerpt(key) + (quoted ? "' has no closing quote" : "' has no value"));
    fields.push_back({key, value});
  } while (take_character(rest, ','));
  if (!rest.empty() && !rest.starts_with(' '))
    return malformed_line("expected a comma or a space before '" + excerpt(rest) + "'");
  return {};
}

result<void> split_line(std::string_view rest, line_parts& parts) {
  parts.tags.clear();
  parts.fields.clear();
  parts.open_string = {};
  parts.measurement = take_token(rest, false);
  if (parts.measurement.empty()) return malformed_line("the line must start with a measurement");
  while (take_character(rest, ',')) {
    const auto key = take_token(rest, true);
    const auto value = take_character(rest, '=') ? take_token(rest, false) : std::string_view();
    if (key.empty() || value.empty())
      return malformed_line("expected a tag such as room=kitchen at '" + excerpt(key) + "'");
    if (parts.tags.size() == line_tags_max)
      return malformed_line("a line may have at most " + std::to_string(line_tags_max) + " tags");
    parts.tags.push_back({key, value});
  }
  rest = trim(rest);
  if (rest.empty())
    return malformed_line("expected a space and a field such as temperature=21.5 after the measurement and tags");
  BV_TRY(split_fields(rest, parts));
  parts.time = trim(rest);
  return {};
}

template <class Integer>
std::optional<Integer> parse_integer(std::string_view text) {
  Integer value = 0;
  const auto [end, status] = std::from_chars(text.data(), text.data() + text.size(), value);
  return status == std::errc{} && end == text.data() + text.size() ? std::optional(value) : std::nullopt;
}

void write_field(std::string_view series, std::string_view text, point_writer& writer) {
  if (const auto number = parse_number(text)) return writer.write(series, *number);
  if (text.starts_with('"')) {
    std::string content;
    append_unescaped(content, text.substr(1, text.size() - 2), "\"\\");
    return writer.write_text(series, content);
  }
  const auto digits = text.substr(0, text.size() - 1);
  if (const auto integer = text.ends_with('i') ? parse_integer<std::int64_t>(digits) : std::nullopt)
    return writer.write(series, static_cast<double>(*integer), exact_value_of(*integer));
  if (const auto natural = text.ends_with('u') ? parse_integer<std::uint64_t>(digits) : std::nullopt)
    return writer.write(series, static_cast<double>(*natural), exact_value_of(*natural));
  if (text == "t" || text == "T" || text == "true" || text == "True" || text == "TRUE")
    return writer.write(series, 1.0);
  if (text == "f" || text == "F" || text == "false" || text == "False" || text == "FALSE")
    return writer.write(series, 0.0);
  writer.reject(series, {error_kind::invalid, "value_not_numeric",
                         "'" + excerpt(text) + "' is not a float (21.5), a 64-bit integer (21i, 21u) or a boolean"});
}

result<timestamp> parse_line_time(std::string_view text, const payload_context& context) {
  if (const auto count = parse_integer<std::int64_t>(text)) return time_of_count(*count, context.precision);
  return failure(error_kind::invalid, "time_invalid",
                 "'" + excerpt(text) + "' is not an integer timestamp; fields are separated by commas, without spaces");
}

class line_parser {
 public:
  explicit line_parser(const payload_context& context)
      : context_(context), device_tags_(context.device_tags.begin(), context.device_tags.end()) {
    if (device_tags_.empty()) device_tags_.emplace_back("device");
    advice_ = "add a tag such as " + excerpt(device_tags_.front()) + "=boiler-1, or set [ingestion] device_tags";
    if (context.bucket.empty()) return;
    const auto start = bucket_.append(",").append(bucket_tag).append("=").size();
    escape_separators(bucket_.append(context.bucket.substr(0, series_name_size_bytes_max)), start);
  }

  /// If a string has line breaks, the further lines of the record are taken from `rest`, which follows `line`.
  void parse(std::string_view line, std::string_view& rest, point_writer& writer) {
    auto split = split_line(line, parts_);
    if (!parts_.open_string.empty() && writer.keeps_text())
      split = join_lines(line, rest) ? result<void>{} : split_line(line, parts_);
    writer.set_device(take_device(), advice_);
    if (!split) return writer.reject({}, split.error());
    parts_.time.empty() ? writer.set_arrival(context_.arrival)
                        : writer.set_time(parse_line_time(parts_.time, context_));
    render_tags(writer);
    // Names are cut just above the limit, so that a long measurement does not cost its length for each field.
    series_.clear();
    append_name(series_, parts_.measurement);
    const auto measurement_size = std::min(series_.size(), series_name_size_bytes_max + 1);
    for (const auto& [key, value] : parts_.fields) {
      series_.resize(measurement_size);
      if (key != "value") append_name(series_.append(1, '.'), key);
      write_field(series_.append(tags_, 0, series_name_size_bytes_max), value, writer);
    }
  }

 private:
  /// Whether the line is valid together with those up to the ends of its strings. `parts_` then has its parts.
  bool join_lines(std::string_view line, std::string_view& rest) {
    constexpr int joined_strings_max = 8;
    const auto end = rest.end();
    for (int strings = 0; strings < joined_strings_max && !parts_.open_string.empty(); ++strings) {
      std::string_view after(parts_.open_string.begin(), end);
      if (take_string(after).empty()) return false;
      const auto last = take_line(after);
      if (!split_line(trim({line.begin(), last.end()}), parts_)) continue;
      rest = after;
      return true;
    }
    return false;
  }

  void append_name(std::string& to, std::string_view token) const {
    const auto start = to.size();
    append_unescaped(to, token);
    if (!bucket_.empty()) escape_separators(to, start);
  }

  /// A device tag that names another device than the sender stays a tag: Telegraf names disks with `device`. With a
  /// default device, so does one whose value is no ID.
  std::string_view take_device() {
    taken_tag_ = {};
    for (const auto key : device_tags_) {
      const auto tag = std::ranges::find(parts_.tags, key, &key_value::key);
      if (tag == parts_.tags.end()) continue;
      device_.clear();
      append_unescaped(device_, tag->value);
      if (!context_.device.empty() && device_ != context_.device) continue;
      if (!context_.default_device.empty() && !is_device_id(device_)) continue;
      parts_.tags.erase(tag);
      if (context_.device.empty()) taken_tag_ = key;
      return device_;
    }
    return context_.device.empty() ? context_.default_device : context_.device;
  }

  void render_tags(point_writer& writer) {
    tags_ = bucket_;
    std::ranges::sort(parts_.tags, {}, &key_value::key);
    std::string_view previous;
    for (const auto& [key, value] : parts_.tags) {
      if (key == previous || key == taken_tag_ || (key == bucket_tag && !bucket_.empty()))
        writer.invalidate(malformed_line("the tag '" + excerpt(key) + "' is repeated").value());
      previous = key;
      append_name(tags_.append(1, ','), key);
      append_name(tags_.append(1, '='), value);
    }
  }

  const payload_context& context_;
  std::vector<std::string_view> device_tags_;
  std::string advice_, bucket_;
  line_parts parts_;
  std::string_view taken_tag_;
  std::string device_, tags_, series_;
};

}  // namespace

void parse_line_protocol(std::string_view text, const payload_context& context, point_sink& sink) {
  line_parser parser(context);
  for (std::size_t number = 1; !text.empty(); ++number) {
    const auto line = trim(take_line(text));
    if (line.empty() || line.starts_with('#')) continue;
    point_writer writer(sink, "line", number);
    const auto before = text;
    parser.parse(line, text, writer);
    number += static_cast<std::size_t>(std::count(before.begin(), text.begin(), '\n'));
  }
}

}  // namespace bv::telemetry
