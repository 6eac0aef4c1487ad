// The numbers are those of google/protobuf/descriptor.proto.
#include <algorithm>
#include <array>
#include <span>
#include <utility>

#include "base/schema/foreign/names.hpp"
#include "protocols/grpc/proto/model.hpp"
#include "protocols/grpc/protobuf/wire.hpp"

namespace bv::grpc {
namespace {

/// FieldDescriptorProto.Type
std::uint64_t type_number(const std::string& type, const proto_files& among) {
  constexpr std::array<std::string_view, 14> scalars{"", "double", "float",  "int64", "uint64", "int32", "",
                                                     "", "bool",   "string", "",      "",       "bytes", "uint32"};
  constexpr std::uint64_t of_message = 11, of_enum = 14;
  if (type.starts_with('.')) return among.is_enum(type) ? of_enum : of_message;
  return static_cast<std::uint64_t>(std::ranges::find(scalars, type) - scalars.begin());
}

class describer {
 public:
  explicit describer(const proto_files& among) : among_(among) {}

  std::string describe(const proto_file& file) && {
    put_text(out_, 1, file.path);
    put_text(out_, 2, file.package);
    for (const auto* one : among_.imports_of(file)) put_text(out_, 3, one->path);
    each(4, file.messages);
    each(5, file.enums);
    if (file.service) each(6, std::span(&*file.service, 1));
    put_text(out_, 9, comments_);
    put_text(out_, 12, "proto3");
    return std::move(out_);
  }

 private:
  template <class All>
  void each(std::uint32_t number, const All& all) {
    std::uint32_t index = 0;
    for (const auto& one : all) {
      path_.insert(path_.end(), {number, index++});
      put_message(out_, number, [&] { put_text(out_, 1, one.name), put(one); });
      path_.resize(path_.size() - 2);
    }
  }

  /// A SourceCodeInfo.Location of what is being described. It must have a span: there is no text, so it is empty.
  void comment(const std::string& doc) {
    if (doc.empty()) return;
    put_message(comments_, 1, [&] {
      put_message(comments_, 1, [&] {
        for (const auto step : path_) put_varint(comments_, step);
      });
      put_sized(comments_, 2, std::string(3, '\0'));
      put_text(comments_, 3, ' ' + doc + '\n');
    });
  }

  void put_said(std::uint32_t number, std::uint64_t value) {
    put_tag(out_, number, wire_type::varint);
    put_varint(out_, value);
  }

  /// Each optional field is the only member of a oneof of its own, behind the real one.
  void put(const proto_message& message) {
    comment(message.doc);
    oneofs_.clear();
    if (!message.oneof.empty()) oneofs_.push_back(message.oneof);
    each(2, message.fields);
    each(4, message.enums);
    for (const auto& one : oneofs_) put_message(out_, 8, [&] { put_text(out_, 1, one); });
  }

  void put(const proto_field& field) {
    comment(field.doc);
    put_number(out_, 3, field.number);
    put_number(out_, 4, field.is == proto_field::label::repeated ? 3 : 1);
    put_number(out_, 5, type_number(field.type, among_));
    if (field.type.starts_with('.')) put_text(out_, 6, field.type);
    if (field.is == proto_field::label::of_oneof) put_said(9, 0);
    put_text(out_, 10, schema::camel_case(field.name));
    if (field.is != proto_field::label::optional) return;
    put_said(9, oneofs_.size());
    put_number(out_, 17, 1);
    oneofs_.push_back('_' + field.name);
  }

  void put(const proto_enum& type) {
    for (std::size_t i = 0; i < type.values.size(); ++i)
      put_message(out_, 2, [&] { put_text(out_, 1, type.values[i]), put_said(2, i); });
  }

  void put(const proto_service& service) {
    comment(service.doc);
    each(2, service.methods);
  }

  void put(const proto_method& method) {
    comment(method.doc);
    put_text(out_, 2, method.request);
    put_text(out_, 3, method.response);
    put_number(out_, 5, method.takes_stream);
    put_number(out_, 6, method.answers_stream);
  }

  const proto_files& among_;
  std::string out_, comments_;
  std::vector<std::uint32_t> path_;
  std::vector<std::string> oneofs_;
};

}  // namespace

std::string descriptor_of(const proto_file& file, const proto_files& among) { return describer(among).describe(file); }

}  // namespace bv::grpc
