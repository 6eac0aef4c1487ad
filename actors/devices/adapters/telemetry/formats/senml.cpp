// RFC 8428, section 4. A pack is an array of records. A base field applies to its own record and all later ones, until
// a record has that field again. An invalid base field therefore invalidates the records that depend on it.

#include "actors/devices/adapters/telemetry/formats/senml.hpp"

#include <array>
#include <bitvelocity/toolkit/basics.hpp>
#include <charconv>
#include <string>
#include <utility>

#include "actors/devices/adapters/telemetry/formats/limits.hpp"
#include "actors/devices/adapters/telemetry/formats/point_writer.hpp"
#include "actors/devices/adapters/telemetry/formats/values.hpp"

namespace bv::telemetry {
namespace {

using schema::json_node;

constexpr std::int64_t senml_version = 10;
/// Smaller times are relative to now (section 4.5.3).
constexpr double absolute_seconds_min = 1 << 28;
constexpr std::size_t senml_name_size_bytes_max = entity_key::part_size_max + 1 + series_name_size_bytes_max;

/// The base fields in effect, and the fields of the current record.
struct senml_fields {
  struct regular {
    const json_node *name = nullptr, *unit = nullptr, *time = nullptr, *sum = nullptr;
    const json_node *value = nullptr, *string_value = nullptr, *boolean_value = nullptr, *data_value = nullptr;
    /// A label that ends in `_` must be understood (section 4.4), and none is defined.
    const json_node* mandatory = nullptr;
  };
  regular base, own;

  void read(const json_node& record) {
    own = {};
    for (const auto& member : schema::children_of(record)) {
      auto key = member.key;
      const bool is_base = key.starts_with('b');
      auto& fields = is_base ? base : own;
      key.remove_prefix(is_base ? 1 : 0);
      if (key == "n")
        fields.name = &member;
      else if (key == "v")
        fields.value = &member;
      else if (key == "t")
        fields.time = &member;
      else if (key == "u")
        fields.unit = &member;
      else if (key == "s")
        fields.sum = &member;
      else if (key == "vs")
        fields.string_value = &member;
      else if (key == "vb")
        fields.boolean_value = &member;
      else if (key == "vd")
        fields.data_value = &member;
      else if (key.ends_with('_'))
        fields.mandatory = &member;
    }
  }

  [[nodiscard]] int value_count() const {
    return !!own.value + !!own.string_value + !!own.boolean_value + !!own.data_value;
  }
};

error senml_invalid(std::string message) { return {error_kind::invalid, "record_invalid", std::move(message)}; }

error wrong_senml_type(const json_node& field, std::string_view expected) {
  return senml_invalid("\"" + std::string(field.key) + "\" must be " + std::string(expected) + ", not " +
                       std::string(schema::describe(field.of)));
}

result<void> check_fields(const senml_fields& fields) {
  for (const auto* group : {&fields.base, &fields.own}) {
    if (group->mandatory)
      return failure(error_kind::invalid, "field_unsupported",
                     "the field \"" + excerpt(group->mandatory->key) + "\" is mandatory to understand, but unknown");
    for (const auto* field : {group->name, group->unit})
      if (field && field->of != json_node::type::text) return failure(wrong_senml_type(*field, "a string"));
    for (const auto* field : {group->time, group->value, group->sum})
      if (field && !number_of(*field)) return failure(wrong_senml_type(*field, "a number"));
  }
  const auto& own = fields.own;
  if (own.string_value && own.string_value->of != json_node::type::text)
    return failure(wrong_senml_type(*own.string_value, "a string"));
  if (own.boolean_value && own.boolean_value->of != json_node::type::boolean)
    return failure(wrong_senml_type(*own.boolean_value, "true or false"));
  if (fields.value_count() > 1) return failure(senml_invalid("a record may have only one of v, vs, vb and vd"));
  return {};
}

std::string_view text_or_empty(const json_node* field) {
  return field && field->of == json_node::type::text ? field->text : std::string_view();
}
double number_or_zero(const json_node* field) { return field ? number_of(*field).value_or(0) : 0; }

/// Rounds to 15 digits, so that 20.1 + 0.2 is 20.3: the series store compresses decimals best.
double add_decimals(double base, double own) {
  double sum = base + own;
  if (base == 0 || own == 0) return sum;
  std::array<char, 32> digits{};
  const auto written = std::to_chars(digits.begin(), digits.end(), sum, std::chars_format::general, 15);
  std::from_chars(digits.data(), written.ptr, sum);
  return sum;
}

/// Section 4.5.1.
bool is_senml_name(std::string_view name) {
  const auto alphanumeric = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || (c >= 'A' && c <= 'Z');
  };
  for (const char c : name)
    if (!alphanumeric(c) && c != ':' && c != '-' && c != '.' && c != '/' && c != '_') return false;
  return !name.empty() && alphanumeric(name.front());
}

/// Splits a resolved name into device and series.
std::pair<std::string_view, std::string_view> split_name(std::string_view name, std::string_view sender) {
  if (!sender.empty()) {
    if (name == sender) return {sender, {}};
    const bool prefixed = name.starts_with(sender) && (name[sender.size()] == ':' || name[sender.size()] == '/');
    return {sender, prefixed ? name.substr(sender.size() + 1) : name};
  }
  auto separator = name.find('/');
  if (separator == std::string_view::npos) separator = name.rfind(':');
  if (separator == std::string_view::npos) return {{}, name};
  return {name.substr(0, separator), name.substr(separator + 1)};
}

void set_senml_time(const senml_fields& fields, timestamp arrival, point_writer& writer) {
  const auto seconds = number_or_zero(fields.base.time) + number_or_zero(fields.own.time);
  if (seconds == 0) return writer.set_arrival(arrival);
  writer.set_time(
      time_of_seconds(seconds >= absolute_seconds_min ? seconds : static_cast<double>(arrival.ns) / 1e9 + seconds));
}

void write_senml_values(const senml_fields& fields, std::string& series, point_writer& writer) {
  const auto& [base, own] = fields;
  if (own.value)
    writer.write(series, add_decimals(number_or_zero(base.value), number_or_zero(own.value)));
  else if (own.boolean_value)
    writer.write(series, own.boolean_value->truth ? 1.0 : 0.0);
  else if (own.string_value)
    writer.write_text(series, own.string_value->text);
  else if (own.data_value)
    writer.reject(series, {error_kind::invalid, "value_not_numeric", "a data value (vd) cannot be stored in a series"});
  else if (base.value && !own.sum)
    writer.write(series, number_or_zero(base.value));
  else if (!own.sum && !base.sum)
    writer.reject(series, senml_invalid("a record needs a value (v, vs, vb) or a sum (s)"));
  if (own.sum || base.sum)
    writer.write(series.append(".sum"), add_decimals(number_or_zero(base.sum), number_or_zero(own.sum)));
}

/// `name` and `series` are scratch buffers.
void write_senml_record(const senml_fields& fields, const payload_context& context, std::string& name,
                        std::string& series, point_writer& writer) {
  const auto base_name = text_or_empty(fields.base.name), own_name = text_or_empty(fields.own.name);
  // Cut, so that a long base name does not cost its length for each record.
  name.assign(base_name.substr(0, senml_name_size_bytes_max + 1))
      .append(own_name.substr(0, senml_name_size_bytes_max + 1));
  if (const auto checked = check_fields(fields); !checked) writer.invalidate(checked.error());
  if (name.size() > senml_name_size_bytes_max) writer.invalidate(series_name_too_long());
  if (!is_senml_name(name))
    writer.invalidate(
        {error_kind::invalid, "series_name_invalid",
         "the name '" + excerpt(name) + "' must start with a letter or digit and contain only those and - : . / _"});

  const auto [device, sensor] = split_name(name, context.device);
  writer.set_device(device, R"(add a base name such as "bn": "boiler-1:")");
  set_senml_time(fields, context.arrival, writer);
  series.assign(sensor);
  // Records without a name may differ only in their unit, as in the RFC's section 5.1.3.
  const auto unit = text_or_empty(fields.own.unit ? fields.own.unit : fields.base.unit);
  if (own_name.empty() && !unit.empty())
    series.append(series.empty() ? "" : ".").append(unit.substr(0, series_name_size_bytes_max + 1));
  if (series.empty()) series = "value";
  write_senml_values(fields, series, writer);
}

result<void> check_version(const json_node& pack) {
  for (const auto& record : schema::children_of(pack)) {
    const auto* const version = schema::find_member(record, "bver");
    if (version &&
        (version->of != json_node::type::integer || version->integer < 1 || version->integer > senml_version))
      return failure(error_kind::invalid, "payload_invalid",
                     "the SenML version (bver) must be an integer from 1 to " + std::to_string(senml_version));
  }
  return {};
}

}  // namespace

bool resembles_senml(const json_node& root) {
  if (root.of != json_node::type::array || root.children == 0) return false;
  for (const auto& member : schema::children_of(*schema::first_child(root))) {
    const bool is_name = member.key == "n" || member.key == "bn" || member.key == "bu";
    if ((is_name && member.of == json_node::type::text) || member.key == "bt" || member.key == "bver") return true;
  }
  return false;
}

result<void> parse_senml(const json_node& pack, const payload_context& context, point_sink& sink) {
  if (pack.of != json_node::type::array)
    return failure(error_kind::invalid, "payload_invalid",
                   "a SenML pack must be an array of records, not " + std::string(schema::describe(pack.of)));
  BV_TRY(check_version(pack));
  senml_fields fields;
  std::string name, series;
  std::size_t number = 0;
  for (const auto& record : schema::children_of(pack)) {
    point_writer writer(sink, "record", ++number);
    if (record.of != json_node::type::object) {
      if (!context.device.empty()) writer.set_device(context.device);
      writer.reject({}, senml_invalid("a record must be an object, not " + std::string(schema::describe(record.of))));
      continue;
    }
    fields.read(record);
    const auto& own = fields.own;
    const bool only_base_fields = fields.value_count() == 0 && !own.sum && !own.name && !own.time && !own.mandatory;
    if (!only_base_fields) write_senml_record(fields, context, name, series, writer);
  }
  return {};
}

}  // namespace bv::telemetry
