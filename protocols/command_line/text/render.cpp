#include "protocols/command_line/text/render.hpp"

#include <sys/ioctl.h>
#include <unistd.h>
#include <array>
#include <charconv>

#include <algorithm>
#include <boost/json.hpp>
#include <optional>

#include "base/time.hpp"
#include "protocols/command_line/text/plain_text.hpp"
#include "protocols/command_line/text/table.hpp"
#include "runtime/common/money.hpp"

namespace bv::repl {
namespace {

namespace json = boost::json;

/// Boost.JSON writes 1.5 as 1.5E0.
std::string scalar_text(const json::value& value) {
  if (!value.is_double()) return json::serialize(value);
  std::array<char, 32> digits{};
  return {digits.data(), std::to_chars(digits.data(), digits.data() + digits.size(), value.get_double()).ptr};
}

std::string_view text_of(const json::value& of) { return {of.get_string().data(), of.get_string().size()}; }

std::optional<std::string> as_money(const json::object& of) {
  const auto *minor = of.if_contains("minor"), *currency = of.if_contains("currency");
  if (of.size() != 2 || !minor || !currency || !minor->is_number() || !currency->is_string()) return {};
  boost::system::error_code inexact;
  const auto amount = minor->to_number<std::int64_t>(inexact);
  if (inexact) return {};
  return to_text(common::money{amount, harmless(text_of(*currency))});
}

/// "2026-12-17 08:00:00Z" of an instant as the contracts write it.
std::optional<std::string> as_time(std::string_view text, bool with_milliseconds = false) {
  if (text.size() < 20 || text[10] != 'T' || text.back() != 'Z' || !parse_rfc3339(text)) return {};
  auto shown = std::string(text.substr(0, 10)) + " " + std::string(text.substr(11, 8));
  if (with_milliseconds)
    shown += "." + padded(std::string(text.substr(20, std::min<std::size_t>(text.size() - 21, 3))), 3);
  std::replace(shown.begin() + 19, shown.end(), ' ', '0');
  return shown + "Z";
}

table_cell cell_of(const json::value& of) {
  if (of.is_number()) return {scalar_text(of), cell_kind::number};
  if (of.is_object())
    if (auto money = as_money(of.get_object())) return {*std::move(money), cell_kind::number};
  if (of.is_string())
    if (auto time = as_time(text_of(of))) return {*std::move(time), cell_kind::whole};
  return {in_one_line(of)};
}

std::string members_in_one_line(const json::object& of) {
  std::string out;
  for (const auto& [name, value] : of) {
    const bool nested = value.is_object() && !as_money(value.get_object());
    out.append(out.empty() ? "" : " ").append(harmless(name)).append("=");
    nested ? out.append("{").append(in_one_line(value)).append("}") : out.append(in_one_line(value));
  }
  return out;
}

bool is_record(const json::value& of) { return of.is_object() && !as_money(of.get_object()); }

// --- Events, in the envelope that every channel carries (base/schema/json/envelope.hpp) ---

bool is_event(const json::value& of) {
  const auto* object = of.if_object();
  if (!object) return false;
  for (const auto* name : {"eventType", "occurredAt", "partitionKey"}) {
    const auto* text = object->if_contains(name);
    if (!text || !text->is_string()) return false;
  }
  const auto* payload = object->if_contains("payload");
  return payload && payload->is_object();
}

/// `item_added` of ecommerce.cart.item_added.v1: whose event it is, stands beside it.
std::string_view short_event_type(std::string_view type) {
  if (type.ends_with(".v1")) type.remove_suffix(3);
  const auto version = type.rfind(".v");
  return type.substr(type.rfind('.', version == type.npos ? type.npos : version - 1) + 1);
}

struct event_words {
  std::string at, entity, type, payload;
};

event_words words_of_event(const json::object& event) {
  json::object payload;
  // What happened says when; the envelope has said so already.
  for (const auto& [name, value] : event.at("payload").get_object())
    if (name != "at") payload[name] = value;
  const auto at = text_of(event.at("occurredAt"));
  return {as_time(at, true).value_or(harmless(at)), harmless(text_of(event.at("partitionKey"))),
          harmless(short_event_type(text_of(event.at("eventType")))), in_one_line(payload)};
}

std::string event_line(const json::object& event, const display& on) {
  const auto words = words_of_event(event);
  // Events that follow each other stand below each other, whatever comes next: so the columns are as wide as most need.
  const auto entity = padded(words.entity, 24), type = padded(words.type, 18);
  const auto taken = words.at.size() + width_of(entity) + width_of(type) + 6;
  const auto payload = on.width > 0 ? cut(words.payload, on.width > taken ? on.width - taken : 1) : words.payload;
  return styled(words.at, style::faint, on.colours) + "  " + styled(entity, style::name, on.colours) + "  " +
         styled(type, style::heading, on.colours) + (payload.empty() ? "" : "  ") + payload;
}

std::string event_table(const json::array& events, const display& on) {
  table all{{"at", "entity", "event", "payload"}, {}};
  for (const auto& each : events) {
    auto words = words_of_event(each.get_object());
    all.rows.push_back({{std::move(words.at), cell_kind::whole},
                        {std::move(words.entity)},
                        {std::move(words.type)},
                        {std::move(words.payload)}});
  }
  return to_text(all, on.width, 0, on.colours);
}

// --- Lists and records ---

table table_of(const json::array& records) {
  table all;
  std::vector<std::string_view> names;
  for (const auto& each : records)
    for (const auto& [name, value] : each.get_object())
      if (std::find(names.begin(), names.end(), std::string_view(name)) == names.end()) names.emplace_back(name);
  for (const auto name : names) all.columns.push_back(harmless(name));
  for (const auto& each : records) {
    auto& row = all.rows.emplace_back();
    for (const auto name : names) {
      const auto* value = each.get_object().if_contains(name);
      row.push_back(value ? cell_of(*value) : table_cell{});
    }
  }
  return all;
}

/// Where the caller is; or, if it is too wide for what is left of the line, below it.
std::string record_table(const json::array& records, const display& on, std::size_t indent) {
  constexpr std::size_t below = 2;
  const auto all = table_of(records);
  if (on.width == 0 || indent <= below || indent + width_of(all) <= on.width)
    return to_text(all, on.width, indent, on.colours);
  return "\n" + std::string(below, ' ') + to_text(all, on.width, below, on.colours);
}

/// Text that a script prints: its own lines, each broken where it is too long, behind its own indent.
std::string prose(std::string_view text, std::size_t width) {
  std::string out;
  while (true) {
    const auto end = std::min(text.find('\n'), text.size());
    const auto line = text.substr(0, end);
    const auto indent = std::min(line.find_first_not_of(' '), line.size());
    out.append(indent, ' ').append(wrapped(line.substr(indent), width, indent));
    if (end == text.size()) return out;
    out += "\n";
    text.remove_prefix(end + 1);
  }
}

std::string indented_text(const json::value& what, const display& on, std::size_t indent);

std::string list_text(const json::array& list, const display& on, std::size_t indent) {
  if (list.empty()) return styled("none", style::faint, on.colours);
  if (indent == 0 && std::all_of(list.begin(), list.end(), is_event)) return event_table(list, on);
  if (std::all_of(list.begin(), list.end(), is_record)) return record_table(list, on, indent);
  return wrapped(in_one_line(list), on.width, indent);
}

std::string record_text(const json::object& record, const display& on, std::size_t indent) {
  if (record.empty()) return styled("nothing", style::faint, on.colours);
  std::size_t names_width = 0;
  for (const auto& [name, value] : record) names_width = std::max(names_width, width_of(harmless(name)));
  std::string out;
  for (const auto& [name, value] : record) {
    if (!out.empty()) out.append("\n").append(indent, ' ');
    const auto text = indented_text(value, on, indent + names_width + 2);
    const bool below = text.starts_with('\n');
    out += styled(below ? harmless(name) : padded(harmless(name), names_width), style::name, on.colours) +
           (below ? "" : "  ") + text;
  }
  return out;
}

/// The first line stands where the caller is; those after it behind `indent` spaces.
std::string indented_text(const json::value& what, const display& on, std::size_t indent) {
  if (what.is_array()) return list_text(what.get_array(), on, indent);
  if (is_record(what)) {
    const auto short_form = in_one_line(what);
    const bool fits = indent > 0 && width_of(short_form) + indent <= std::max<std::size_t>(on.width, 80);
    return fits ? short_form : record_text(what.get_object(), on, indent);
  }
  return wrapped(cell_of(what).text, on.width, indent);
}

}  // namespace

display display_of(int file_descriptor, const char* no_color) {
  if (::isatty(file_descriptor) == 0) return {};
  constexpr std::size_t usual_width = 80;
  winsize size{};
  const bool known = ::ioctl(file_descriptor, TIOCGWINSZ, &size) == 0 && size.ws_col > 0;
  return {.width = known ? size.ws_col : usual_width, .colours = !no_color || *no_color == '\0'};
}

std::string in_one_line(const json::value& what) {
  switch (what.kind()) {
    case json::kind::null: return "nil";
    case json::kind::string: return as_time(text_of(what)).value_or(harmless(text_of(what)));
    case json::kind::object: {
      auto money = as_money(what.get_object());
      return money ? *std::move(money) : members_in_one_line(what.get_object());
    }
    case json::kind::array: {
      std::string out;
      for (const auto& each : what.get_array()) {
        out += out.empty() ? "" : ", ";
        out += is_record(each) ? "{" + in_one_line(each) + "}" : in_one_line(each);
      }
      return "[" + out + "]";
    }
    default: return scalar_text(what);
  }
}

std::string to_text(const json::value& what, const display& on) {
  // Inside JSON's strings, and nowhere else, there may be what a
  // terminal obeys: its code there means the same to a parser.
  if (on.json) return harmless(json::serialize(what));
  if (what.is_string() && !as_time(text_of(what))) return prose(harmless(text_of(what), line_breaks::kept), on.width);
  if (is_event(what)) return event_line(what.get_object(), on);
  return indented_text(what, on, 0);
}

}  // namespace bv::repl
