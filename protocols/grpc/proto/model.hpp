#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace bv::grpc {

// What .proto files say, as far as we need it: proto3, with no message inside another.

struct proto_field {
  enum class label : std::uint8_t { plain, optional, repeated, of_oneof };
  std::string name;
  std::uint32_t number = 0;
  std::string type;  ///< a scalar, as "uint32", or a whole name with a dot before it
  label is = label::plain;
  std::string doc = {};
};

struct proto_enum {
  std::string name;
  std::vector<std::string> values = {};  ///< from 0 on
};

struct proto_message {
  std::string name, doc = {};
  std::vector<proto_field> fields = {};
  std::string oneof = {};  ///< the name of its only one; the members stand together
  std::vector<proto_enum> enums = {};
};

struct proto_method {
  std::string name, request, response;
  std::string doc = {};
  bool answers_stream = false, takes_stream = false;
};

struct proto_service {
  std::string name, doc = {};
  std::vector<proto_method> methods = {};
};

struct proto_file {
  std::string path, package;
  std::deque<proto_message> messages = {};
  std::deque<proto_enum> enums = {};
  std::optional<proto_service> service = {};
  bool standard = false;  ///< others' own, which clients have: only reflection tells it

  [[nodiscard]] std::string full(const std::string& name) const { return '.' + package + '.' + name; }
};

/// Files that refer to each other.
class proto_files {
 public:
  explicit proto_files(std::deque<proto_file> all);
  proto_files(proto_files&&) = default;

  [[nodiscard]] const std::deque<proto_file>& all() const { return all_; }
  /// Where something is declared, by its whole name without the first dot; null if nowhere.
  [[nodiscard]] const proto_file* file_of(std::string_view symbol) const;
  [[nodiscard]] bool is_enum(const std::string& type) const { return enums_.contains(type); }
  /// By their paths.
  [[nodiscard]] std::vector<const proto_file*> imports_of(const proto_file& file) const;

 private:
  std::deque<proto_file> all_;
  std::map<std::string, const proto_file*, std::less<>> symbols_;
  std::set<std::string> enums_;
};

/// As people and protoc read it.
std::string text_of(const proto_file& file, const proto_files& among);
/// As reflection tells it: a google.protobuf.FileDescriptorProto.
std::string descriptor_of(const proto_file& file, const proto_files& among);

}  // namespace bv::grpc
