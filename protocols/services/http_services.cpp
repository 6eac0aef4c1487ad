// A call passes through: downstream (queue, rate limit, breaker) -> a worker that reads the credentials, which may block
// -> the service's dispatcher -> classify_response(). Credentials exist only between the last three.
#include "protocols/services/http_services.hpp"

#include <algorithm>
#include <atomic>
#include <map>
#include <optional>
#include <shared_mutex>
#include <utility>

#include "base/schema/json/json.hpp"
#include "base/schema/json/json_tape.hpp"
#include "base/text/base64.hpp"
#include "protocols/access/config/secrets.hpp"
#include "protocols/access/keys/keyring.hpp"
#include "protocols/edge/worker_pool.hpp"
#include "protocols/http_client/dispatcher.hpp"
#include "protocols/http_client/guard.hpp"
#include "protocols/services/settings.hpp"
#include "sagas/engine/http/http_call.hpp"
#include "sagas/engine/saga_settings.hpp"

namespace bv::services {
namespace {

constexpr unsigned secret_readers = 2;
constexpr std::size_t secret_reads_waiting_max = 65'536;
/// Less than the five seconds after which common servers close an idle connection.
constexpr std::chrono::seconds connection_idle_max{4};
constexpr duration warning_interval = std::chrono::minutes{1};
/// Shorter secrets would match ordinary text.
constexpr std::size_t redacted_size_min = 8;

struct credentials {
  std::optional<sagas::http_header> header;
  std::vector<std::string> secrets;  ///< every form in which a response could quote them
};

void redact(std::string& text, const credentials& sent) {
  constexpr std::string_view replacement = "[redacted]";
  for (const auto& secret : sent.secrets) {
    if (secret.size() < redacted_size_min) continue;
    for (auto start = text.find(secret); start != std::string::npos;
         start = text.find(secret, start + replacement.size()))
      text.replace(start, secret.size(), replacement);
  }
}

bool has_ciphertext(std::string_view text) {
  return text.find(access::sealed_prefix) != text.npos || text.find("sealed%3A") != text.npos;
}

/// Decrypts the strings of valid JSON that are ciphertext as a whole. Those of an erased user become empty.
std::string with_plain_texts(std::string_view json, edge::personal_keys& keys) {
  std::string plain;
  for (auto start = json.find('"'); start != json.npos; start = json.find('"')) {
    auto end = start + 1;
    while (json[end] != '"') end += json[end] == '\\' ? 2 : 1;
    const auto text = json.substr(start + 1, end - start - 1);
    const bool is_ciphertext = text.starts_with(access::sealed_prefix);
    plain.append(json.substr(0, is_ciphertext ? start : end + 1));
    if (is_ciphertext) schema::append_json_string(plain, keys.open(text));
    json.remove_prefix(end + 1);
  }
  return plain.append(json);
}

/// Of two headers with one name, the credentials come before the saga's, and the saga's before the config's.
http_client::request wire_request(const service_settings& service, const std::string& base_path,
                                  const sagas::service_request& call, const sagas::http_request& request,
                                  const credentials& sent) {
  std::vector<sagas::http_header> headers;
  const auto add = [&](const sagas::http_header& header) {
    if (!header.name.empty() && !sagas::find_header(headers, header.name)) headers.push_back(header);
  };
  if (sent.header) add(*sent.header);
  std::ranges::for_each(request.headers, add);
  std::ranges::for_each(service.headers, add);
  add({service.idempotency_header, sagas::http_idempotency_key(call.tenant, call.idempotency_key)});
  add({"Accept", "application/json, */*;q=0.8"});
  if (!request.body.empty()) add({"Content-Type", "application/json"});

  http_client::request wire{.method = request.method,
                            .target = base_path + request.path,
                            .json = request.body,
                            .media_type = {},
                            .within = std::chrono::ceil<std::chrono::milliseconds>(call.attempt_timeout),
                            .trace = {call.trace, call.tracing, call.tenant}};
  wire.headers.reserve(headers.size());
  for (auto& header : headers) wire.headers.emplace_back(std::move(header.name), std::move(header.value));
  return wire;
}

sagas::http_response response_of(http_client::answer received, const credentials& sent, timestamp now) {
  sagas::http_response response{.status = static_cast<std::uint16_t>(received.status)};
  // First, so that classify_response() finds the delay in seconds even if the service sent a date.
  if (const auto pause = received.pause_wanted(now))
    response.headers.push_back({"retry-after", std::to_string(pause->count())});
  for (auto& [name, value] : received.headers) {
    redact(value, sent);
    response.headers.push_back({std::move(name), std::move(value)});
  }
  response.body = std::move(received.body);
  redact(response.body, sent);
  return response;
}

}  // namespace

/// What has threads. Adapters live as long as the saga engine, so they use this only while it is open.
struct http_services::transport {
  transport(const config::values& config, const runtime::clock& clock, runtime::note_handler log)
      : time(clock),
        notes(std::move(log)),
        response_size_bytes_max(config.of<sagas::saga_settings>().response_size_bytes_max()),
        secrets(config.of<access::vault_settings>(), config.of<access::settings>().authority,
                [this](const error& problem) { warn({}, problem); }) {}

  /// Logs at most one failure a minute for each service.
  void warn(const std::string& service, const error& problem) {
    const auto now = time.now();
    const bool due = next_warning.with([&](auto& by_service) {
      auto& next = by_service[service];
      if (now < next) return false;
      next = now + warning_interval;
      return true;
    });
    if (due) notes({runtime::note_level::error, problem.code + ": " + problem.message});
  }

  /// May block.
  result<credentials> credentials_for(const service_settings& service) {
    const bool basic = !service.password.empty();
    BV_ASSIGN(const auto secret, secrets.read(basic ? service.password : service.token));
    if (basic) {
      const auto encoded = to_base64(service.username + ":" + secret);
      return credentials{sagas::http_header{"Authorization", "Basic " + encoded}, {encoded, secret}};
    }
    if (!sagas::check_header("Authorization", secret))
      return failure(error_kind::unavailable, "secret_unavailable",
                     "the secret at " + service.token + " must be printable ASCII on one line");
    if (service.token_header.empty())
      return credentials{sagas::http_header{"Authorization", "Bearer " + secret}, {secret}};
    return credentials{sagas::http_header{service.token_header, secret}, {secret}};
  }

  const runtime::clock& time;
  const runtime::note_handler notes;
  const std::size_t response_size_bytes_max;  ///< of the body
  sagas::guarded<std::map<std::string, timestamp>> next_warning;
  sagas::guarded<std::optional<std::shared_ptr<edge::personal_keys>>> personal_keys;
  access::secrets secrets;
  std::shared_mutex closing;
  bool closed = false;
  std::map<std::string, std::unique_ptr<http_client::dispatcher>> dispatchers;
  edge::worker_pool workers{secret_readers, secret_reads_waiting_max};
};

class http_services::adapter final : public sagas::external_service {
 public:
  adapter(std::string name, service_settings service, http_client::url base, std::shared_ptr<transport> shared)
      : name_(std::move(name)), service_(std::move(service)), base_(std::move(base)), transport_(std::move(shared)) {}

  /// `reply` keeps the downstream alive, and with it this adapter.
  void call(const sagas::service_request& call, sagas::service_handler reply) override {
    sagas::http_request request;
    if (!decode(call.body, request))
      return reply(failure(error_kind::invalid, "http_request_invalid", "'" + name_ + "' is an HTTP service"));
    if (const auto valid = sagas::check_request(request); !valid) return reply(failure(valid.error()));
    const bool has_credentials = !service_.token.empty() || !service_.password.empty();
    const bool is_personal = has_ciphertext(request.body) || has_ciphertext(request.path);
    if (!has_credentials && !is_personal) return send(call, request, {}, reply);
    const bool queued = transport_->workers.run([this, call, request, reply, has_credentials, is_personal]() mutable {
      if (is_personal && !decrypt_personal_fields(request))
        return reply(failure(error_kind::overloaded, "service_busy", "the keys of personal fields are not loaded yet"));
      const auto sent = has_credentials ? transport_->credentials_for(service_) : credentials{};
      if (sent) return send(call, request, *sent, reply);
      transport_->warn(name_, sent.error());
      reply(failure(sent.error()));
    });
    if (!queued)
      reply(failure(error_kind::overloaded, "service_busy", "too many calls are queued for '" + name_ + "'"));
  }

 private:
  /// False if the keys are not available yet. May block.
  bool decrypt_personal_fields(sagas::http_request& request) {
    if (service_.personal_fields) {
      const auto keys = transport_->personal_keys.with([](const auto& current) { return current; });
      if (!keys) return false;
      if (*keys && schema::json_tape::parse(request.body)) request.body = with_plain_texts(request.body, **keys);
    }
    if (has_ciphertext(request.body) || has_ciphertext(request.path))
      transport_->warn(name_, {error_kind::invalid, "personal_field_encrypted",
                               "a request to '" + name_ +
                                   "' has an encrypted personal field; to send its text, make it a "
                                   "whole string of a JSON body, and set `personal_fields = true` in [services." +
                                   name_ + "]"});
    return true;
  }

  void send(const sagas::service_request& call, const sagas::http_request& request, const credentials& sent,
            const sagas::service_handler& reply) {
    std::shared_lock lock(transport_->closing);
    // Past its deadline the call has already failed, and its compensation may be on the way.
    if (transport_->closed || transport_->time.now() >= call.deadline) {
      lock.unlock();
      return reply(failure(error_kind::unavailable, "service_unreachable", "the call to '" + name_ + "' was not sent"));
    }
    transport_->dispatchers.at(name_)->send(
        base_.server, wire_request(service_, base_.target, call, request, sent),
        [this, request, sent, reply, unknown = call.earlier_outcome_unknown](result<http_client::answer> received) {
          reply(received ? outcome_of(request, *std::move(received), sent, unknown)
                         : failure(failure_of(received.error())));
        });
  }

  result<bytes> outcome_of(const sagas::http_request& request, http_client::answer received, const credentials& sent,
                           bool earlier_outcome_unknown) {
    const auto status = received.status;
    if (received.body_error && status < 300) {
      if (received.body_error->context == http_client::body_too_large)
        return failure(sagas::response_too_large(name_, request, transport_->response_size_bytes_max));
      return failure(failure_of(*received.body_error));
    }
    auto outcome =
        sagas::classify_response(name_, request, response_of(std::move(received), sent, transport_->time.now()),
                                 earlier_outcome_unknown, transport_->response_size_bytes_max);
    if (!outcome && sagas::needs_operator(status)) transport_->warn(name_, outcome.error());
    return outcome;
  }

  error failure_of(const error& cause) {
    if (cause.code == "connect_failed" || cause.code == "tls_failed") {
      error unreachable{error_kind::unavailable, "service_unreachable", "'" + name_ + "': " + cause.message, name_};
      transport_->warn(name_, unreachable);
      return unreachable;
    }
    if (cause.code == "too_many_requests") return {error_kind::overloaded, "service_busy", cause.message, name_};
    if (cause.code == "timeout")
      return {error_kind::timeout, "service_timeout", "'" + name_ + "' did not respond", name_};
    // Not the cause's message: it quotes the query, which may hold a callback URL.
    return {error_kind::timeout, "service_connection_lost", "'" + name_ + "' sent no complete HTTP response", name_};
  }

  const std::string name_;
  const service_settings service_;
  const http_client::url base_;
  const std::shared_ptr<transport> transport_;
};

void http_services::use_personal_keys(std::shared_ptr<edge::personal_keys> keys) {
  if (transport_) transport_->personal_keys.with([&](auto& current) { current = std::move(keys); });
}

http_services::http_services(const config::values& config, const runtime::clock& time, sagas::timer& later,
                             const runtime::note_handler& notes) {
  const auto& declared = config.of<settings>().declared;
  if (declared.empty()) return;
  transport_ = std::make_shared<transport>(config, time, notes);
  const auto& outbound = config.of<http_client::outbound_settings>();
  for (const auto& [name, service] : declared) {
    const http_client::options options{.within = service.timeout,
                                       .body_size_bytes_max = transport_->response_size_bytes_max,
                                       .authority = service.authority,
                                       .needs_body = false,
                                       .proxy = outbound.proxy,
                                       .keeps_headers = true};
    // A request that has just timed out may still count when the bulkhead admits the next.
    transport_->dispatchers.emplace(name, std::make_unique<http_client::dispatcher>(
                                              options, std::size_t{2} * service.max_concurrency, connection_idle_max));
    downstreams_.push_back(std::make_shared<sagas::downstream>(
        name, std::make_unique<adapter>(name, service, parse_base_url(service.url).value(), transport_),
        service.policy(), time, later));
    // A missing secret is logged now, and not at the first call.
    if (!service.token.empty() || !service.password.empty())
      std::ignore = transport_->workers.run(
          [shared = transport_.get(), own = service] { std::ignore = shared->credentials_for(own); });
  }
}

http_services::~http_services() {
  if (!transport_) return;
  {
    const std::unique_lock lock(transport_->closing);
    transport_->closed = true;
  }
  transport_->workers.stop();
  transport_->dispatchers.clear();
}

}  // namespace bv::services
