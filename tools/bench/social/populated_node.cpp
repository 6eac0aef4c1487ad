#include "tools/bench/social/populated_node.hpp"

#include <filesystem>
#include <limits>

#include "base/sha256.hpp"
#include "protocols/access/keys/keyring.hpp"
#include "protocols/edge/door/sealed_node.hpp"
#include "protocols/edge/ids.hpp"
#include "protocols/identity/contracts/client.hpp"
#include "runtime/send_all.hpp"
#include "tools/bench/harness/bench_nodes.hpp"
#include "tools/bench/loads/checked_shop.hpp"

namespace bv::bench {
namespace {

std::string client_of_user(std::uint64_t user) { return "user-" + std::to_string(user); }

/// The node locks its key file, so this opens a copy.
result<std::shared_ptr<access::keyring>> open_key_copy(const std::string& path) {
  std::error_code ignored;  // open() reports a missing copy
  std::filesystem::copy_file(path, path + ".copy", ignored);
  BV_ASSIGN(auto file, access::key_file::open(path + ".copy"));
  return std::make_shared<access::keyring>(std::move(file));
}

result<void> populate(const processes::node_process& process, const population& data, std::uint64_t logins,
                      const std::string& secret) {
  auto config = config_with_mode(process.data_dir(), "jwt");
  config.node.id = process.name();
  BV_ASSIGN(const auto node, shop::open(config));
  const identity::client::register_ client{
      {.scopes = {"*"}, .roles = {"customer"}, .secret_hash = to_hex(sha256(secret))}};
  BV_TRY(send_all(node->entities(), filling_in_flight, logins, [&](std::uint64_t user) {
    return request<identity::client::contract>("bv_client", client_of_user(user), client);
  }));
  BV_ASSIGN(const auto keys, open_key_copy(process.data_dir() + ".keys"));
  const auto sealed = edge::sealing(node->entities(), node->contracts(), keys, edge::opened_for::the_node);
  for (const auto& step : data) {
    BV_TRY(send_all(*sealed, filling_in_flight, step.count, step.command));
    BV_TRY(node->wait_until_level());
  }
  return {};
}

}  // namespace

std::string principal_of_user(std::uint64_t user) { return "client-" + client_of_user(user); }

result<populated_node> populated_node::start(const std::string& folder, const population& data, std::uint64_t logins,
                                             std::uint64_t connections_max) {
  auto variables = room_for(connections_max);
  variables.insert(
      variables.end(),
      {{"BV_AUTH_MODE", "jwt"}, {"BV_ACCESS_URL", "http://localhost"}, {"BV_ACCESS_KEY_FILE", "data.keys"}});
  for (const std::string limit : {"COMMANDS_PER_PRINCIPAL", "READS_PER_PRINCIPAL", "COMMANDS_PER_ADDRESS",
                                  "READS_PER_ADDRESS", "LOGINS_PER_ADDRESS"})
    variables.emplace_back("BV_RATES_" + limit, "1000000000");
  BV_ASSIGN(auto nodes,
            processes::process_cluster::make(
                {.folder = folder, .names = {"a"}, .replicas = 1, .log_level = "warning", .variables = variables}));
  const auto secret = edge::random_hex(32);
  BV_TRY(populate(nodes[0], data, logins, secret));
  BV_TRY(nodes.start(std::chrono::minutes{2}));
  populated_node node(std::move(nodes));
  BV_TRY(node.log_in(logins, secret));
  return node;
}

result<void> populated_node::log_in(std::uint64_t count, const std::string& secret) {
  constexpr std::uint32_t connections = 32;
  logins_.resize(count);
  const auto request = [&](std::uint64_t user) {
    const auto form = "grant_type=client_credentials&client_id=" + client_of_user(user) + "&client_secret=" + secret;
    return user < count ? http_request("POST /oauth/token", client_of_user(user), form, form_type) : "";
  };
  const auto keep_token = [&](std::uint64_t user, std::string_view response, float) {
    const auto token = json_text_after(response, R"("access_token":")");
    logins_[user] = "Authorization: Bearer " + std::string(token);
    return !token.empty();
  };
  BV_TRY(send(connections, request, keep_token));
  return {};
}

result<loop_outcome> populated_node::send(std::uint32_t connections, const request_maker& request,
                                          const response_check& check) const {
  std::vector<std::uint64_t> in_flight(connections);
  std::uint64_t next_number = 0;
  std::string unexpected;
  auto form = plain_http();
  form.on_response = [&](std::uint32_t connection, std::string_view response, float latency_ms) {
    if (unexpected.empty() && (answer_class(response) != '2' || !check(in_flight[connection], response, latency_ms)))
      unexpected =
          "unexpected response to request " + std::to_string(in_flight[connection]) + ": " + std::string(response);
  };
  const auto next = [&](std::uint32_t connection, std::uint64_t) {
    return unexpected.empty() ? request(in_flight[connection] = next_number++) : "";
  };
  BV_ASSIGN(auto outcome, run_http_load({port()}, connections, std::numeric_limits<double>::infinity(), next, form));
  if (!unexpected.empty()) return check_failed(unexpected);
  return outcome;
}

populated_node::response_check containing(std::string text) {
  return [text = std::move(text)](std::uint64_t, std::string_view response, float) {
    return response.find(text) != response.npos;
  };
}

std::size_t count_occurrences(std::string_view text, std::string_view part) {
  std::size_t count = 0;
  for (auto at = text.find(part); at != text.npos; at = text.find(part, at + part.size())) ++count;
  return count;
}

std::string_view json_text_after(std::string_view json, std::string_view prefix) {
  const auto at = json.find(prefix);
  if (at == json.npos) return {};
  json.remove_prefix(at + prefix.size());
  return json.substr(0, json.find('"'));
}

}  // namespace bv::bench
