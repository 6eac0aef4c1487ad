// Opens no port. It provides the config table `[tracing]` and runs the exporter.
#include "protocols/edge/protocol.hpp"

#include <optional>
#include <utility>

#include "protocols/edge/door/door.hpp"
#include "protocols/tracing/exporter.hpp"

namespace bv::tracing {
namespace {

class export_service final : public edge::service {
 public:
  explicit export_service(edge::environment environment) : environment_(std::move(environment)) {}

  result<void> equip(edge::node_behind& node, edge::door_options&) override {
    exporter_.emplace(environment_, resource_of(environment_.config.of<settings>(), node.name, environment_.version));
    return {};
  }
  result<void> serve(edge::door&) override { return {}; }
  void measure(edge::metrics& page) const override {
    if (exporter_) exporter_->measure(page);
  }
  /// All protocols have been drained, so the spans of the last requests are queued.
  void stop() override {
    if (exporter_) exporter_->stop();
  }

 private:
  const edge::environment environment_;
  std::optional<exporter> exporter_;
};

std::unique_ptr<edge::service> make_export_service(const edge::environment& environment) {
  const auto& chosen = environment.config.of<settings>();
  for (const auto& [name, reason] : chosen.ignored_variables)
    environment.warn("ignoring an environment variable", {{"variable", name}, {"reason", reason}});
  if (!environment.tracer || !chosen.exports()) return nullptr;
  return std::make_unique<export_service>(environment);
}

}  // namespace

edge::protocol protocol() { return {.name = "tracing", .settings = table(), .make = make_export_service}; }

}  // namespace bv::tracing
