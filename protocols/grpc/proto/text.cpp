#include <utility>

#include "base/text/split.hpp"
#include "protocols/grpc/proto/model.hpp"

namespace bv::grpc {
namespace {

class printer {
 public:
  explicit printer(const proto_file& file) : own_(file.full("")) {}

  void print(const proto_service& service) {
    open("", service.doc, "service " + service.name);
    for (const auto& one : service.methods)
      line("  ", one.doc,
           "rpc " + one.name + (one.takes_stream ? "(stream " : "(") + short_name(one.request) +
               (one.answers_stream ? ") returns (stream " : ") returns (") + short_name(one.response) + ");");
    out += "}\n";
  }

  void print(const proto_enum& type, const std::string& indent) {
    open(indent, {}, "enum " + type.name);
    for (std::size_t i = 0; i < type.values.size(); ++i)
      line(indent + "  ", {}, type.values[i] + " = " + std::to_string(i) + ';');
    out += indent + "}\n";
  }

  void print(const proto_message& message) {
    constexpr const char* labels[] = {"", "optional ", "repeated ", ""};
    open("", message.doc, "message " + message.name);
    for (const auto& one : message.enums) print(one, "  ");
    bool in_oneof = false;
    for (const auto& one : message.fields) {
      const bool member = one.is == proto_field::label::of_oneof;
      if (std::exchange(in_oneof, member) != member) out += member ? "  oneof " + message.oneof + " {\n" : "  }\n";
      line(member ? "    " : "  ", one.doc,
           labels[static_cast<int>(one.is)] + short_name(one.type) + ' ' + one.name + " = " +
               std::to_string(one.number) + ';');
    }
    out += in_oneof ? "  }\n}\n" : "}\n";
  }

  std::string out;

 private:
  [[nodiscard]] std::string short_name(const std::string& type) const {
    return type.starts_with(own_) ? type.substr(own_.size()) : type;
  }

  void line(const std::string& indent, const std::string& doc, const std::string& text) {
    for (const auto& said : split(doc, '\n')) out += indent + "// " + said + '\n';
    out += indent + text + '\n';
  }
  void open(const std::string& indent, const std::string& doc, const std::string& head) {
    if (indent.empty()) out += '\n';
    line(indent, doc, head + " {");
  }

  const std::string own_;
};

}  // namespace

std::string text_of(const proto_file& file, const proto_files& among) {
  printer to(file);
  to.out = "// Generated from the contracts; do not edit.\nsyntax = \"proto3\";\n\npackage " + file.package + ";\n";
  const auto imports = among.imports_of(file);
  for (const auto* one : imports)
    to.out += (one == imports.front() ? "\nimport \"" : "import \"") + one->path + "\";\n";
  if (file.service) to.print(*file.service);
  for (const auto& one : file.enums) to.print(one, "");
  for (const auto& one : file.messages) to.print(one);
  return std::move(to.out);
}

}  // namespace bv::grpc
