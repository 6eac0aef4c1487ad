#include "protocols/edge/protocol.hpp"
#include "protocols/graphql/persisted.hpp"
#include "protocols/graphql/service.hpp"
#include "protocols/graphql/settings.hpp"

namespace bv::graphql {
namespace {

config::problems check(const settings& chosen) {
  if (!chosen.persisted_only || !chosen.persisted.empty()) return {};
  return {config::refused("persisted_only needs persisted, the file with the documents").value()};
}

config::problems check_files(const settings& chosen) {
  if (chosen.persisted.empty()) return {};
  const auto read = read_persisted(chosen.persisted);
  return read ? config::problems{} : config::problems{read.error()};
}

template <auto Member>
constexpr auto limit = [](auto& all) -> auto& {
  return all.bounds.*Member;
};

}  // namespace

edge::protocol protocol() {
  return {.name = "graphql",
          .settings =
              config::table_of<settings>("graphql")
                  .key("enabled", config::boolean(), &settings::enabled)
                  .key("graphiql", config::boolean(), &settings::graphiql)
                  .key("tokens_max", config::integer(10, 100'000), limit<&limits::tokens_max>)
                  .key("depth_max", config::integer(1, 64), limit<&limits::depth_max>)
                  .key("aliases_max", config::integer(0, 1000), limit<&limits::aliases_max>)
                  .key("cost_max", config::integer(1, 1'000'000'000), limit<&limits::cost_max>)
                  .key("entities_max", config::integer(1, 100'000), limit<&limits::entities_max>)
                  .key("answer_size_bytes_max", config::integer(1024, 1 << 28), limit<&limits::answer_size_bytes_max>)
                  .key("persisted", config::file("a JSON file"), &settings::persisted)
                  .key("persisted_only", config::boolean(), &settings::persisted_only)
                  .check(check)
                  .files(check_files),
          .make = [](const edge::environment& around) {
            return around.http && around.config.of<settings>().enabled ? make_service(around) : nullptr;
          }};
}

}  // namespace bv::graphql
