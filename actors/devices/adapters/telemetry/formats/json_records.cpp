#include "actors/devices/adapters/telemetry/formats/json_records.hpp"

#include <string>

#include "actors/devices/adapters/telemetry/formats/json_fields.hpp"
#include "actors/devices/adapters/telemetry/formats/values.hpp"

namespace bv::telemetry {
namespace {

using schema::json_node;

bool is_time_key(std::string_view key) { return key == "time" || key == "timestamp" || key == "ts"; }

void set_record_device(const json_node* member, const payload_context& context, point_writer& writer) {
  const auto sender = context.device;
  if (!member && sender.empty() && !context.default_device.empty()) return writer.set_device(context.default_device);
  const bool named = member && member->of == json_node::type::text;
  if (named || !member || !sender.empty())
    writer.set_device(sender.empty() && named ? member->text : sender, R"(add a member such as "device": "boiler-1")");
  if (member && !named)
    writer.invalidate({error_kind::invalid, "device_invalid",
                       "\"device\" must be a string, not " + std::string(schema::describe(member->of))});
  if (named && !sender.empty() && member->text != sender)
    writer.invalidate(
        {error_kind::invalid, "device_mismatch",
         "the record names device '" + excerpt(member->text) + "', but was sent for '" + excerpt(sender) + "'"});
}

void parse_record(const json_node& record, const payload_context& context, std::string& path, point_writer& writer) {
  if (record.of != json_node::type::object) {
    if (!context.device.empty()) writer.set_device(context.device);
    return writer.reject({}, {error_kind::invalid, "record_invalid",
                              "a record must be an object, not " + std::string(schema::describe(record.of))});
  }
  const json_node *device = nullptr, *time = nullptr;
  for (const auto& member : schema::children_of(record)) {
    if (member.of == json_node::type::null) continue;
    if (!device && member.key == "device") device = &member;
    if (!time && is_time_key(member.key)) time = &member;
  }
  set_record_device(device, context, writer);
  time ? writer.set_time(time_of(*time, context.precision)) : writer.set_arrival(context.arrival);
  for (const auto& member : schema::children_of(record))
    if (member.key != "device" && !is_time_key(member.key)) flatten(member, path.assign(member.key), {}, writer);
}

}  // namespace

result<void> parse_json_records(const json_node& root, const payload_context& context, point_sink& sink) {
  std::string path;
  if (root.of == json_node::type::object) {
    point_writer writer(sink, {}, 0);
    parse_record(root, context, path, writer);
    return {};
  }
  if (root.of != json_node::type::array)
    return failure(error_kind::invalid, "payload_invalid",
                   R"(expected an object such as {"temperature": 21.5} or an array of objects, not )" +
                       std::string(schema::describe(root.of)));
  std::size_t number = 0;
  for (const auto& record : schema::children_of(root)) {
    point_writer writer(sink, "record", ++number);
    parse_record(record, context, path, writer);
  }
  return {};
}

bool is_json_lines(std::string_view text) {
  text = trim(text);
  const auto first = take_line(text);
  return !text.empty() && first.starts_with('{') && schema::json_tape::parse(first).has_value();
}

void parse_json_lines(std::string_view text, const payload_context& context, point_sink& sink) {
  std::string path;
  for (std::size_t number = 1; !text.empty(); ++number) {
    const auto line = trim(take_line(text));
    if (line.empty()) continue;
    point_writer writer(sink, "line", number);
    if (const auto tape = schema::json_tape::parse(line)) {
      parse_record(tape->root(), context, path, writer);
    } else {
      if (!context.device.empty()) writer.set_device(context.device);
      writer.reject({}, {error_kind::invalid, "record_invalid", tape.error().message});
    }
  }
}

}  // namespace bv::telemetry
