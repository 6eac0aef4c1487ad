#include "protocols/mqtt/client_query.hpp"

#include <future>

#include "base/threads/nonblocking.hpp"
#include "protocols/mqtt/domain/broker/client_list.hpp"

namespace bv::mqtt {
namespace {

tl::unexpected<error> broker_unavailable() {
  return failure(error_kind::unavailable, "broker_unavailable", "this node cannot reach the tenant's MQTT broker now");
}

/// Calls `start(done)`, and returns what `done` gets, unless that takes too long or `done` is dropped.
template <class Value, class Start>
result<Value> wait_for(const Start& start) {
  constexpr std::chrono::seconds wait_max{10};
  auto promise = std::make_shared<std::promise<result<Value>>>();
  auto future = promise->get_future();
  start([promise = std::move(promise)](result<Value> value) { promise->set_value(std::move(value)); });
  if (future.wait_for(wait_max) != std::future_status::ready) return broker_unavailable();
  try {
    return future.get();
  } catch (const std::future_error&) {
    return broker_unavailable();
  }
}

class client_query final : public runtime::query_handler {
 public:
  client_query(std::optional<server_thread>& server, std::shared_ptr<const runtime::projection_view> rows)
      : server_(server), rows_(std::dynamic_pointer_cast<const runtime::served_projection>(std::move(rows))) {}

  const schema::query_contract& contract() const override { return contract_of(clients::list_mqtt_clients{}); }

  result<bytes> answer(bytes_view parameters, const runtime::asking&, std::string_view tenant) const override {
    clients::list_mqtt_clients query;
    BV_TRY(decode(parameters, query));
    BV_TRY(validate(query));
    if (!server_ || !may_block()) return broker_unavailable();
    BV_ASSIGN(auto list, wait_for<std::shared_ptr<client_list>>([&](auto done) {
                server_->poster()([&server = *server_, name = std::string(tenant), query, done] {
                  server.host().with_broker(name, [name, query, done](tenant_broker* broker) {
                    broker ? done(std::make_shared<client_list>(*broker, name, query)) : done(broker_unavailable());
                  });
                });
              }));
    BV_TRY(wait_for<void>([this](auto done) { rows_->when_level(done); }));
    BV_ASSIGN(const auto page, std::move(*list).finish(*rows_));
    return encode(page);
  }

 private:
  std::optional<server_thread>& server_;
  const std::shared_ptr<const runtime::served_projection> rows_;
};

}  // namespace

std::shared_ptr<const runtime::query_handler> make_client_query(std::optional<server_thread>& server,
                                                                std::shared_ptr<const runtime::projection_view> rows) {
  return std::make_shared<client_query>(server, std::move(rows));
}

}  // namespace bv::mqtt
