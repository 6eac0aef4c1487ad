#include "protocols/grpc/manual.hpp"

#include "base/schema/foreign/example.hpp"
#include "base/schema/foreign/routes.hpp"
#include "protocols/grpc/proto/data_messages.hpp"

namespace bv::grpc {
namespace {

std::string with_id(std::string json, const std::string& field, const std::vector<schema::route>& routes) {
  if (schema::route_without_id(routes)) return json;
  return json.insert(1, '"' + schema::camel_case(field) + R"(":"example")" + (json == "{}" ? "" : ","));
}

http::manual::operation entry_of(const offer& what) {
  http::manual::operation entry{.name = what.name, .doc = what.doc, .input = R"({"after":""})"};
  entry.call = "grpcurl -plaintext -H 'X-User-Id: ada' -d @ 127.0.0.1:8080 " + what.name;
  if (what.of) entry.scope = what.is == offer::kind::state ? what.of->state_scope() : what.of->events_scope();
  if (what.is == offer::kind::state || what.is == offer::kind::history)
    entry.input = with_id("{}", what.id_field, what.of->state_routes());
  if (what.command) {
    entry.scope = what.command->scope;
    entry.rejections = what.command->rejections;
    entry.input = with_id(schema::example_json(*what.command->parameters, {false, value_name}), what.id_field,
                          what.command->routes);
  }
  if (what.query) {
    entry.scope = what.query->scope();
    entry.rejections = what.query->rejections();
    entry.input = schema::example_json(what.query->parameters(), {true, value_name});
  }
  return entry;
}

}  // namespace

http::manual manual_of(const described_services& described) {
  http::manual all{"gRPC",
                   "Each method has an example command, followed by the request message that the command reads from "
                   "standard input. `bv proto DIR` writes the .proto files."};
  const auto subject = [](const proto_file& file) { return file.package.substr(0, file.package.rfind('.')); };
  for (const auto& one : described.offers)
    all.about(subject(*described.files.file_of(one.name.substr(0, one.name.find('/')))))
        .operations.push_back(entry_of(one));
  for (const auto& file : described.files.all())
    if (!file.standard) all.about(subject(file)).listings.push_back({file.path, text_of(file, described.files)});
  return all;
}

}  // namespace bv::grpc
