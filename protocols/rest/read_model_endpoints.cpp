#include "protocols/rest/read_model_endpoints.hpp"

#include <cstdint>

#include "protocols/rest/parameters.hpp"
#include "runtime/log/projection.hpp"

namespace bv::rest {
namespace {

result<void> list_read_models(const edge::door& gateway, const call& received) {
  BV_ASSIGN(auto listed, gateway.read_models(received.answer.who()));
  received.answer.send(uncached(http::json_response(200, std::move(listed))));
  return {};
}

void resume_read_model(const edge::door& gateway, const call& received, const runtime::event_position* skip) {
  gateway.resume_read_model(received.answer.who(), received.values[0], skip,
                            [answer = received.answer](const result<void>& stored) {
                              stored ? answer.send(http::json_response(202, "{}")) : answer.fail(stored.error());
                            });
}

result<void> retry_failed_event(const edge::door& gateway, const call& received) {
  resume_read_model(gateway, received, nullptr);
  return {};
}

result<void> skip_failed_event(const edge::door& gateway, const call& received) {
  BV_ASSIGN(const auto shard, number_named("shard", received.values[1], 0, UINT16_MAX));
  BV_ASSIGN(const auto offset, number_named("offset", received.values[2], 1, INT64_MAX));
  const runtime::event_position position{storage::shard_id{static_cast<std::uint16_t>(shard)},
                                         storage::event_offset{offset}};
  resume_read_model(gateway, received, &position);
  return {};
}

class read_model_endpoint final : public endpoint {
 public:
  /// Responds, or returns the error to respond with.
  using handler = result<void> (*)(const edge::door&, const call&);
  read_model_endpoint(const edge::door& gateway, handler handle) : gateway_(gateway), handle_(handle) {}

  void serve(const call& received) const override {
    if (const auto handled = handle_(gateway_, received); !handled) received.answer.fail(handled.error());
  }

 private:
  const edge::door& gateway_;
  const handler handle_;
};

}  // namespace

result<void> add_read_model_routes(http::route_table& routes, const environment& around) {
  const auto add = [&](method verb, std::string_view path, read_model_endpoint::handler handle) {
    return routes.add(verb, path, std::make_unique<read_model_endpoint>(around.door, handle));
  };
  BV_TRY(add(method::get, "/api/cluster/read-models", list_read_models));
  BV_TRY(add(method::post, "/api/cluster/read-models/{name}/retry", retry_failed_event));
  return add(method::post, "/api/cluster/read-models/{name}/skip/{shard}/{offset}", skip_failed_event);
}

}  // namespace bv::rest
