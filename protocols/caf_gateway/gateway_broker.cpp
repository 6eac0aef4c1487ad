#include "protocols/caf_gateway/gateway_broker.hpp"

#include <caf/actor_system.hpp>
#include <caf/io/middleman.hpp>
#include <caf/io/typed_broker.hpp>
#include <caf/typed_response_promise.hpp>
#include <utility>

#include "protocols/caf_gateway/caf_gateway.hpp"
#include "protocols/caf_gateway/request_handler.hpp"

namespace bv::caf_gateway {
namespace {

using text = std::string;

caf::error to_caf_error(const error& why) {
  constexpr std::uint8_t any_failure = 1;  // 0 would mean success
  return {any_failure, error_category,
          caf::make_message(text(to_string(why.kind)), why.code, why.message, why.context, why.retry_after_ms)};
}

/// Calls `start` with a responder for the current request.
template <class... Values, class Start>
caf::typed_response_promise<Values...> respond_later(caf::local_actor* self, Start start) {
  auto promise = self->make_response_promise<caf::typed_response_promise<Values...>>();
  start([promise](result<std::tuple<Values...>> outcome) mutable {
    if (outcome)
      std::apply([&](Values&... values) { promise.deliver(std::move(values)...); }, *outcome);
    else
      promise.deliver(to_caf_error(outcome.error()));
  });
  return promise;
}

traced_gateway_actor::behavior_type gateway_behavior(traced_gateway_actor::broker_pointer self,
                                                     std::shared_ptr<request_handler> requests) {
  // CAF's default handler would print the message, which can contain a token.
  self->set_default_handler([requests](caf::scheduled_actor*, caf::message_view&) -> caf::result<caf::message> {
    return to_caf_error(requests->reject_unknown());
  });
  const auto login = [=](const text& token, const text& user, const text& tenant) {
    return respond_later<text>(self, [&](auto respond) { requests->login(token, user, tenant, respond); });
  };
  const auto command = [=](const command_message& message) {
    return respond_later<text>(self, [&](auto respond) { requests->command(message, respond); });
  };
  const auto read = [=](const text& entity, const text& traceparent) {
    return respond_later<std::uint64_t, text>(self,
                                              [&](auto respond) { requests->read(entity, traceparent, respond); });
  };
  const auto query = [=](const text& name, const text& parameters, const text& traceparent) {
    return respond_later<text>(self, [&](auto respond) { requests->query(name, parameters, traceparent, respond); });
  };
  const auto subscribe = [=](const text& types, const text& entity, const std::optional<text>& after) {
    return respond_later<std::uint64_t, text>(
        self, [&](auto respond) { requests->subscribe(types, entity, after, respond); });
  };
  return {
      [=](login_atom, const text& token) { return login(token, "", ""); },
      [=](login_atom, const text& token, const text& user, const text& tenant) { return login(token, user, tenant); },
      [=](command_atom, const text& entity, const text& name, const text& fields, const text& key) {
        return command({entity, name, fields, key});
      },
      [=](command_atom, const text& entity, const text& name, const text& fields, const text& key,
          std::uint64_t version) {
        return command({entity, name, fields, key, version});
      },
      [=](read_atom, const text& entity) { return read(entity, ""); },
      [=](query_atom, const text& name, const text& parameters) { return query(name, parameters, ""); },
      [=](subscribe_atom, const text& types, const text& entity) { return subscribe(types, entity, std::nullopt); },
      [=](subscribe_atom, const text& types, const text& entity, const text& after) {
        return subscribe(types, entity, after);
      },
      [=](next_atom, std::uint64_t id) {
        return respond_later<std::vector<text>, text>(self, [&](auto respond) { requests->next(id, respond); });
      },
      [=](cancel_atom, std::uint64_t id) {
        return respond_later<bool>(self, [&](auto respond) { requests->cancel(id, respond); });
      },
      [=](command_atom, const text& entity, const text& name, const text& fields, const text& key,
          const text& traceparent) {
        return command({entity, name, fields, key, std::nullopt, traceparent});
      },
      [=](command_atom, const text& entity, const text& name, const text& fields, const text& key,
          std::uint64_t version, const text& traceparent) {
        return command({entity, name, fields, key, version, traceparent});
      },
      [=](read_atom, const text& entity, const text& traceparent) { return read(entity, traceparent); },
      [=](query_atom, const text& name, const text& parameters, const text& traceparent) {
        return query(name, parameters, traceparent);
      }};
}

}  // namespace

caf::strong_actor_ptr spawn_gateway_broker(caf::actor_system& system, std::shared_ptr<request_handler> requests) {
  return caf::actor_cast<caf::strong_actor_ptr>(system.middleman().spawn_broker(gateway_behavior, std::move(requests)));
}

}  // namespace bv::caf_gateway
