#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/schema/json/json.hpp"

namespace bv::runtime::region {

/// Writes a JSON object. Names need no escaping. Empty texts and zero times are left out.
class json_object {
 public:
  json_object& raw(std::string_view name, std::string_view json) {
    text_.append(text_.size() > 1 ? ",\"" : "\"").append(name).append("\":").append(json);
    return *this;
  }
  json_object& text(std::string_view name, std::string_view value) {
    if (!value.empty()) schema::append_json_string(raw(name, {}).text_, value);
    return *this;
  }
  json_object& number(std::string_view name, std::uint64_t value) { return raw(name, std::to_string(value)); }
  json_object& flag(std::string_view name, bool value) { return raw(name, value ? "true" : "false"); }
  json_object& time(std::string_view name, timestamp value) {
    return value.ns == 0 ? *this : text(name, to_rfc3339(value));
  }
  /// `write` returns the JSON of an element.
  template <class Range, class Write>
  json_object& list(std::string_view name, const Range& elements, Write write) {
    raw(name, "[");
    for (const auto& element : elements) text_.append(text_.back() == '[' ? "" : ",").append(write(element));
    text_ += ']';
    return *this;
  }
  json_object& texts(std::string_view name, const std::vector<std::string>& values) {
    return list(name, values, [](const std::string& value) {
      std::string quoted;
      schema::append_json_string(quoted, value);
      return quoted;
    });
  }

  std::string finish() { return std::move(text_ += '}'); }

 private:
  std::string text_ = "{";
};

}  // namespace bv::runtime::region
