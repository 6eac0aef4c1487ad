// The route of callback URLs. The secret in the path is the credential, so the route needs no login, and its responses
// do not tell whether a saga exists.
#include "protocols/edge/protocol.hpp"

#include "base/schema/validation.hpp"
#include "protocols/access/keys/json_escapes.hpp"
#include "protocols/access/keys/keyring.hpp"
#include "protocols/edge/door/door.hpp"
#include "protocols/http/places.hpp"
#include "protocols/services/settings.hpp"
#include "sagas/engine/http/callback.hpp"
#include "sagas/engine/saga_settings.hpp"

namespace bv::services {
namespace {

error unknown_callback() { return {error_kind::not_found, "saga_callback_unknown", "there is no such callback URL"}; }

/// A sender retries after 429, but takes 409 for final.
error as_response(error rejection) {
  if (rejection.code == "saga_callback_unknown") return unknown_callback();
  if (rejection.code != "saga_too_many_signals" || rejection.kind == error_kind::overloaded) return rejection;
  return {error_kind::overloaded, rejection.code, rejection.message, {}, 1000};
}

result<void> check_payload(std::string_view body, std::size_t size_bytes_max) {
  if (body.size() > size_bytes_max)
    return failure(error_kind::too_large, "callback_payload_too_large",
                   "the body must not exceed " + std::to_string(size_bytes_max) + " bytes");
  if (!schema::is_utf8(body) || body.find('\0') != std::string_view::npos)
    return failure(error_kind::invalid, "callback_payload_invalid",
                   "the body must be UTF-8 text without NUL characters");
  // A saga could copy another user's sealed text to a place where the sender may read it in plain.
  if (access::without_json_escapes(body).find(access::sealed_prefix) != std::string::npos)
    return failure(error_kind::invalid, "ciphertext_not_allowed", "a command to a saga must not contain `sealed:`");
  return {};
}

class callback_endpoint final : public http::endpoint {
 public:
  /// `limits` may be null.
  callback_endpoint(runtime::gateway& entities, edge::throttle* limits, std::size_t payload_size_bytes_max)
      : entities_(entities), limits_(limits), payload_size_bytes_max_(payload_size_bytes_max) {}

  std::string_view media_type() const override { return {}; }
  http::visitors is_for() const override { return http::visitors::anybody; }

  void serve(const http::call& call) const override {
    const auto& response = call.answer;
    const auto client = "callback " + edge::throttle::party_at(response.address());
    const edge::rate allowed{limits_ ? limits_->chosen().commands_per_address : 0};
    if (const auto taken = limits_ ? limits_->take(client, allowed) : result<void>{}; !taken)
      return response.fail(taken.error());
    const auto target = sagas::parse_callback(call.values[0], call.values[1], call.values[2]);
    if (!target) return response.fail(unknown_callback());
    if (const auto valid = check_payload(call.asked.body, payload_size_bytes_max_); !valid)
      return response.fail(valid.error());

    auto request = sagas::callback_request(*target, std::string(call.asked.body));
    request.from.trace = response.from().trace;
    request.from.correlation = response.from().correlation;
    entities_.ask(std::move(request),
                  [response, client, allowed, limits = limits_](const result<runtime::receipt>& receipt) {
                    if (!receipt) return response.fail(as_response(receipt.error()));
                    // A busy service sends all its callbacks from a few addresses.
                    if (limits && !receipt->events.empty()) limits->give_back(client, allowed);
                    response.send(http::json_response(200, "{}"));
                  });
  }

 private:
  runtime::gateway& entities_;
  edge::throttle* const limits_;
  const std::size_t payload_size_bytes_max_;
};

class callback_service final : public edge::service {
 public:
  callback_service(http::places& http, const sagas::saga_settings& settings)
      : http_(http), payload_size_bytes_max_(settings.response_size_bytes_max()) {}

  result<void> equip(edge::node_behind& node, edge::door_options& options) override {
    entities_ = &node.entities;
    limits_ = options.guarded.with.limits;
    return {};
  }

  result<void> serve(edge::door&) override {
    const auto path = std::string(sagas::callback_path_prefix) + "{tenant}/{saga}/{secret}";
    for (const auto method : {http::method::post, http::method::put})
      BV_TRY(http_.routes.add(method, path,
                              std::make_unique<callback_endpoint>(*entities_, limits_.get(), payload_size_bytes_max_)));
    return {};
  }

 private:
  http::places& http_;
  const std::size_t payload_size_bytes_max_;
  runtime::gateway* entities_ = nullptr;
  std::shared_ptr<edge::throttle> limits_;
};

}  // namespace

edge::protocol protocol() {
  return {.name = "services",
          .settings = table(),
          .make = [](const edge::environment& environment) -> std::unique_ptr<edge::service> {
            if (!environment.http) return nullptr;
            return std::make_unique<callback_service>(*environment.http, environment.config.of<sagas::saga_settings>());
          }};
}

}  // namespace bv::services
