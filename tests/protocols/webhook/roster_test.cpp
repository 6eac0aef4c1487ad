#include "protocols/webhook/roster.hpp"

#include "protocols/webhook/domain/contracts/endpoint.hpp"
#include "protocols/webhook/domain/views/endpoints.hpp"
#include "tests/protocols/connector/connector_world.hpp"

namespace bv::webhook::test {
namespace {

struct rebuilt_table final : runtime::projection_view {
  bv::test::read_model model{webhooks::make_endpoints()};
  bool rebuilding = true;

  result<std::optional<bytes>> get(bytes_view key) const override { return model.rows->get(key); }
  result<void> scan(bytes_view from, bytes_view until, bool reverse,
                    const std::function<bool(bytes_view, bytes_view)>& visit) const override {
    return model.rows->scan(from, until, reverse, visit);
  }
  runtime::projection_status status() const override { return {.rebuilding = rebuilding}; }

  void add(std::string_view id) {
    model.see<webhooks::endpoint::contract>("bv_webhook", id, webhooks::endpoint::created{{}, "whsec_secret"});
  }
};

}  // namespace

TEST_CASE("roster: it finds an endpoint that the list has only after a rebuild") {
  connector::test::connector_world world;
  const auto table = std::make_shared<rebuilt_table>();
  const auto list = webhooks::make_list_webhooks(table);
  const auto responses = std::make_shared<connector::inbox>([] {});
  roster endpoints(world, world.log, *list, *responses);
  const auto found_next = [&] {
    world.now = world.now + std::chrono::seconds{1};
    endpoints.touched(world.now);
    responses->work_off();
    return endpoints.touched(world.now).size();
  };
  table->add("old");
  CHECK(found_next() == 1);
  table->add("recent");
  table->rebuilding = false;
  CHECK(found_next() == 2);
  CHECK(found_next() == 0);
  for (const auto& [key, value] : table->model.rows->all()) CHECK(value.find("whsec_") == bytes::npos);
}

}  // namespace bv::webhook::test
