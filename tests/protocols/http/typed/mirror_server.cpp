// REST, GraphQL and gRPC for the contracts of a folder, over a mirror_node; and gRPC's TestService. Prints its port, and serves until its input ends.
//   mirror_server FOLDER                or, for their .proto files, one after the other:     mirror_server FOLDER protos
#include <cstdio>

#include "base/schema/contract_files.hpp"
#include "protocols/edge/door/door.hpp"
#include "protocols/graphql/service.hpp"
#include "protocols/grpc/proto/services.hpp"
#include "protocols/grpc/service.hpp"
#include "protocols/http/places.hpp"
#include "protocols/http/server.hpp"
#include "protocols/http/settings.hpp"
#include "protocols/rest/service.hpp"
#include "tests/protocols/edge/empty_log.hpp"
#include "tests/protocols/grpc/interop_service.hpp"
#include "tests/protocols/http/typed/mirror_node.hpp"

namespace {

using namespace bv;

result<void> serve(const std::vector<const schema::aggregate_contract*>& aggregates) {
  http::test::mirror_node node(aggregates);
  edge::test::empty_log log(1);
  edge::door door({.entities = node, .events = log, .aggregates = aggregates});
  edge::environment around;
  auto& how = around.config.of<http::settings>();
  how.listen.port = 0;
  how.threads = 1;
  how.bounds.streams_max = 16;
  how.bounds.request_timeout = how.bounds.write_timeout = std::chrono::minutes(5);  // beside sanitizers
  http::server port(around);
  around.http = port.places();
  const std::unique_ptr<edge::service> services[] = {std::make_unique<rest::service>(around),
                                                     graphql::make_service(around), grpc::make_service(around)};
  for (const auto& one : services) BV_TRY(one->serve(door));
  grpc::method_table interop(around.http->routes, how.bounds);
  BV_TRY(grpc::test::add_interop_service(interop));
  BV_TRY(port.serve(door));
  std::printf("%u\n", static_cast<unsigned>(port.port()));
  std::fflush(stdout);
  while (std::getchar() != EOF) {
  }
  port.drain();
  port.stop();
  door.stop();
  return {};
}

result<void> run(const char* folder, bool protos) {
  BV_ASSIGN(const auto texts, schema::read_schema_texts(folder, "protocols/schema"));
  BV_ASSIGN(const auto all, schema::parse_contracts(texts));
  std::vector<const schema::aggregate_contract*> aggregates;
  for (const auto& [name, one] : all.aggregates) aggregates.push_back(&one);
  if (!protos) return serve(aggregates);
  const auto described = grpc::services_of(aggregates, {});
  for (const auto& one : described.files.all())
    if (!one.standard) std::printf("%s\f%s\f", one.path.c_str(), text_of(one, described.files).c_str());
  return {};
}

}  // namespace

int main(int count, char** words) {
  const auto done = run(words[1], count > 2);
  if (!done) std::fprintf(stderr, "%s\n", describe(done.error()).c_str());
  return done ? 0 : 1;
}
