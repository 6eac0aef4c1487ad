#include "actors/devices/adapters/credential_routes.hpp"

#include <bitvelocity/adapter/crypto.hpp>
#include <bitvelocity/adapter/documents.hpp>
#include <bitvelocity/adapter/protocol.hpp>
#include <bitvelocity/toolkit/encoding.hpp>

#include "actors/devices/adapters/device_secrets.hpp"
#include "actors/devices/contracts/device.hpp"
#include "actors/devices/contracts/device_principal.hpp"
#include "actors/devices/contracts/group.hpp"

namespace bv::devices {
namespace {

using access::secret_owner;

constexpr std::size_t provisioning_body_size_bytes_max = 4096, nonce_size_bytes_min = 16;

/// Responds with the secret once its hash is committed.
runtime::receipt_handler reveal(const http::reply& answer, boost::json::object secret) {
  return [answer, secret = std::move(secret)](const result<runtime::receipt>& stored) {
    if (!stored) return answer.fail(stored.error());
    answer.send(std::move(http::json_response(201, boost::json::serialize(secret)).add("Cache-Control", "no-store")));
  };
}

boost::json::object describe_token(const std::string& token) {
  return {{"id", token_id(access::hash_of_secret(token))}, {"token", token}};
}

/// The ID lets a node resend the command after a leader change.
std::string make_command_id() { return "devices/" + edge::random_hex(16); }

template <class Contract>
result<runtime::command_request> request_to(const secret_owner& owner, const typename Contract::command_type& command,
                                            runtime::caller from) {
  BV_ASSIGN(auto entity, entity_key::make(owner.tenant, Contract::reflection().name(), owner.id));
  return runtime::command_request{.entity = std::move(entity),
                                  .command = Contract::encode(command),
                                  .command_id = make_command_id(),
                                  .from = std::move(from)};
}

/// POST /api/bv/devices/{id}/tokens and POST /api/bv/device-groups/{id}/key
class secret_endpoint final : public http::endpoint {
 public:
  secret_endpoint(const edge::guard& door, std::string_view prefix) : door_(door), prefix_(prefix) {}

  void serve(const http::call& call) const override {
    const auto& who = call.answer.who();
    const secret_owner owner{who.tenant(), std::string(call.values.front())};
    const auto secret = access::make_device_secret(prefix_, owner, edge::random_hex(access::device_secret_size_bytes));
    const auto hash = access::hash_of_secret(secret);
    const bool is_token = prefix_ == access::device_token_prefix;
    auto request = is_token ? request_to<device::contract>(owner, device::add_token{hash}, call.answer.from())
                            : request_to<group::contract>(owner, group::set_key{hash}, call.answer.from());
    if (!request) return call.answer.fail(request.error());
    door_.ask(who, *std::move(request),
              reveal(call.answer, is_token ? describe_token(secret) : boost::json::object{{"key", secret}}));
  }

 private:
  const edge::guard& door_;
  const std::string_view prefix_;
};

struct provisioning {
  secret_owner group;
  entity_key device;
  std::string key, name, nonce;
};

error bad_key() {
  return {error_kind::unauthenticated, "bad_token",
          "send a device group's current provisioning key in the header Authorization: Bearer"};
}

result<provisioning> read_provisioning(const http::request& asked) {
  constexpr std::string_view scheme = "Bearer ";
  const auto header = asked.headers.get("Authorization");
  const auto key = http::same_token(header.substr(0, scheme.size()), scheme) ? header.substr(scheme.size()) : "";
  const auto group = access::owner_of_secret(access::provisioning_key_prefix, key);
  if (!group) return failure(bad_key());
  const auto body =
      asked.body.size() <= provisioning_body_size_bytes_max ? access::parse_object(asked.body) : std::nullopt;
  const secret_owner owner{group->tenant, body ? access::text_in(*body, "device") : ""};
  if (owner.id.empty())
    return failure(error_kind::invalid, "malformed_json",
                   R"(send {"device": "ID"}, optionally with "name" and "nonce")");
  const auto nonce = access::text_in(*body, "nonce");
  if (body->contains("nonce") && nonce.size() < nonce_size_bytes_min)
    return failure(error_kind::invalid, "too_short", "a nonce is a random string of at least 16 characters", "nonce");
  BV_ASSIGN(auto entity, entity_key::make(owner.tenant, device::contract::reflection().name(), owner.id));
  return provisioning{*group, std::move(entity), std::string(key), access::text_in(*body, "name"), nonce};
}

/// With a nonce the token is a function of the request, so a device whose response was lost can repeat it. It also
/// depends on the generation, so a token of a removed device is never issued again.
std::string make_token(const provisioning& wanted, std::uint32_t generation) {
  const secret_owner owner{wanted.group.tenant, std::string(wanted.device.id())};
  const auto secret = wanted.nonce.empty()
                          ? edge::random_bytes(access::device_secret_size_bytes)
                          : access::hmac(wanted.key, owner.id + "/" + std::to_string(generation) + "/" + wanted.nonce);
  return access::make_device_secret(access::device_token_prefix, owner,
                                    to_hex(secret.substr(0, access::device_secret_size_bytes)));
}

runtime::command_request enrolment_request(const provisioning& wanted, const std::string& token,
                                           std::uint32_t generation, runtime::caller from) {
  from.principal = principal_of(wanted.device.id());
  from.source = runtime::origin::node;
  const device::enrol command{wanted.group.id, wanted.name, access::hash_of_secret(token), generation};
  // Neither a rejection nor a repeat may be journaled. With a nonce, the device can resend, so no command ID is needed.
  return {.entity = wanted.device,
          .command = device::contract::encode(command),
          .command_id = wanted.nonce.empty() ? std::string(runtime::own_id_prefix) + make_command_id() : "",
          .from = std::move(from)};
}

result<void> check_key(const runtime::entity_view& view, const std::string& key) {
  group::state current;
  BV_TRY(group::contract::decode(view.state, current));
  if (!access::same_secret(current.key_hash, access::hash_of_secret(key))) return failure(bad_key());
  return {};
}

/// A wrong key proves no tenant, so it is audited in the default one.
void reject(const provisioning_options& options, const http::reply& answer, const error& why) {
  if (why.kind == error_kind::unauthenticated)
    options.audit({entity_key::default_tenant, edge::anonymous, "provision", {}, why.code, "http", answer.address()});
  answer.fail(why);
}

void enrol_generation(const provisioning_options& options, const http::reply& answer, const provisioning& wanted,
                      std::uint32_t generation) {
  const auto token = make_token(wanted, generation);
  auto on_stored = [audit = options.audit, answer, device = wanted.device,
                    respond = reveal(answer, describe_token(token))](const result<runtime::receipt>& stored) {
    if (!stored && stored.error().code == "device_exists")
      audit(
          {device.tenant(), edge::anonymous, "provision", device.id(), stored.error().code, "http", answer.address()});
    respond(stored);
  };
  options.entities->ask(enrolment_request(wanted, token, generation, answer.from()), std::move(on_stored));
}

void enrol(const provisioning_options& options, const http::reply& answer, const provisioning& wanted) {
  options.entities->view({.entity = wanted.device}, [options, answer,
                                                     wanted](const result<runtime::entity_view>& seen) {
    device::state current;
    const auto read = seen.and_then([&](const auto& view) { return device::contract::decode(view.state, current); });
    read ? enrol_generation(options, answer, wanted, current.generation) : answer.fail(read.error());
  });
}

/// POST /api/bv/provision
class provisioning_endpoint final : public http::endpoint {
 public:
  explicit provisioning_endpoint(provisioning_options options) : options_(std::move(options)) {}
  http::visitors is_for() const override { return http::visitors::anybody; }

  void serve(const http::call& call) const override {
    if (const auto taken = count_request(call.answer.address()); !taken) return call.answer.fail(taken.error());
    auto wanted = read_provisioning(call.asked);
    if (!wanted) return reject(options_, call.answer, wanted.error());
    if (!options_.has_tenant(wanted->group.tenant)) return reject(options_, call.answer, bad_key());
    auto group_key = entity_key::trusted(wanted->group.tenant, group::contract::reflection().name(), wanted->group.id);
    options_.entities->view(
        {.entity = std::move(group_key)}, [options = options_, answer = call.answer,
                                           wanted = *std::move(wanted)](const result<runtime::entity_view>& seen) {
          const auto valid = seen.and_then([&](const auto& view) { return check_key(view, wanted.key); });
          valid ? enrol(options, answer, wanted) : reject(options, answer, valid.error());
        });
  }

 private:
  [[nodiscard]] result<void> count_request(std::string_view address) const {
    if (!options_.limits) return {};
    return options_.limits->take("provisioning " + edge::throttle::party_at(address),
                                 {options_.limits->chosen().commands_per_address});
  }

  const provisioning_options options_;
};

}  // namespace

result<void> add_credential_routes(http::route_table& routes, const edge::guard& door, provisioning_options options) {
  BV_TRY(routes.add(http::method::post, "/api/bv/devices/{id}/tokens",
                    std::make_unique<secret_endpoint>(door, access::device_token_prefix)));
  BV_TRY(routes.add(http::method::post, "/api/bv/device-groups/{id}/key",
                    std::make_unique<secret_endpoint>(door, access::provisioning_key_prefix)));
  return routes.add(http::method::post, "/api/bv/provision",
                    std::make_unique<provisioning_endpoint>(std::move(options)));
}

}  // namespace bv::devices
