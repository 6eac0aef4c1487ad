#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "base/schema/json/json.hpp"

namespace bv::edge {

/// Writes JSON objects and arrays, and minds their commas.
class json_text {
 public:
  json_text& open(char bracket, std::string_view name = {}) { return raw(name, {&bracket, 1}); }
  json_text& close(char bracket) {
    out_ += bracket;
    return *this;
  }
  /// `json` is a value already. Without a name it is an element of an array.
  json_text& raw(std::string_view name, std::string_view json) {
    if (!out_.empty() && out_.back() != '{' && out_.back() != '[') out_ += ',';
    if (!name.empty()) out_.append("\"").append(name).append("\":");
    out_ += json;
    return *this;
  }
  json_text& text(std::string_view name, std::string_view value) {
    schema::append_json_string(raw(name, {}).out_, value);
    return *this;
  }
  json_text& number(std::string_view name, std::uint64_t value) { return raw(name, std::to_string(value)); }
  json_text& flag(std::string_view name, bool value) { return raw(name, value ? "true" : "false"); }
  result<void> message(std::string_view name, const schema::struct_type& type, bytes_view value, schema::instants how) {
    return schema::append_json(raw(name, {}).out_, type, value, how);
  }
  std::string take() { return std::move(out_); }

 private:
  std::string out_;
};

}  // namespace bv::edge
