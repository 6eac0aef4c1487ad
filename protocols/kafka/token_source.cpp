#include "protocols/kafka/token_source.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <condition_variable>

#include "base/backoff.hpp"
#include "base/schema/validation.hpp"
#include "base/text/base64.hpp"
#include "base/text/percent.hpp"
#include "protocols/access/crypto/json_members.hpp"
#include "protocols/http_client/connection.hpp"

namespace bv::kafka {
namespace {

constexpr const char* token_method_property = "sasl.oauthbearer.method";
constexpr const char* token_scope_property = "sasl.oauthbearer.scope";
constexpr const char* token_extensions_property = "sasl.oauthbearer.extensions";

constexpr std::chrono::seconds token_request_timeout{10};
constexpr std::size_t token_response_size_bytes_max = std::size_t{256} << 10;
constexpr backoff token_retry_backoff{std::chrono::milliseconds{250}, std::chrono::seconds{10}};
/// The first applies if the response has no `expires_in`.
constexpr std::chrono::seconds token_lifetime_assumed{60}, token_lifetime_max = std::chrono::hours{24};

std::string property_or_empty(const property_map& properties, const char* name) {
  const auto found = properties.find(name);
  return found == properties.end() ? std::string() : found->second;
}

std::string form_value(std::string_view value) {
  std::string encoded;
  append_percent_encoded(encoded, value, "-._~");
  return encoded;
}

/// RFC 6749, section 2.3.1.
std::string basic_authorization(const property_map& properties) {
  return "Basic " + to_base64(form_value(property_or_empty(properties, client_id_property)) + ":" +
                              form_value(property_or_empty(properties, client_secret_property)));
}

std::string token_request_form(const property_map& properties) {
  const auto scope = property_or_empty(properties, token_scope_property);
  return "grant_type=client_credentials" + (scope.empty() ? "" : "&scope=" + form_value(scope));
}

std::vector<std::string> sasl_extensions(const std::string& list) {
  std::vector<std::string> names_and_values;
  for (const auto& extension : split(list, ',')) {
    const auto equals = extension.find('=');
    if (equals != std::string::npos)
      names_and_values.insert(names_and_values.end(), {extension.substr(0, equals), extension.substr(equals + 1)});
  }
  return names_and_values;
}

/// Some servers send the number as a string.
std::chrono::seconds token_lifetime(const boost::json::object& response) {
  auto seconds = access::number_in(response, "expires_in").value_or(token_lifetime_assumed.count());
  const auto text = access::text_in(response, "expires_in");
  std::from_chars(text.data(), text.data() + text.size(), seconds);
  if (!(seconds > 0)) return {};
  return std::chrono::seconds{static_cast<std::int64_t>(std::min<double>(seconds, token_lifetime_max.count()))};
}

tl::unexpected<error> token_failure(error_kind kind, const std::string& why) {
  return failure(kind, "kafka_authentication_failed", "the token endpoint " + why);
}

}  // namespace

bool is_token_property(const std::string& name) {
  return name == token_endpoint_property || name == client_id_property || name == client_secret_property ||
         name == token_method_property || name == token_scope_property || name == token_extensions_property;
}

result<void> check_token_property(const std::string& name, const std::string& value) {
  if (name == token_method_property && value != "oidc" && value != "default")
    return config::refused("it must be oidc or default");
  if (name == token_endpoint_property && !http_client::parse_trusted_url(value))
    return config::refused("it must be an https URL, or an http URL of this machine");
  // RFC 7628, section 3.1.
  const schema::pattern extensions("[A-Za-z]+=[ -+.-~-]*(,[A-Za-z]+=[ -+.-~-]*)*");
  if (name == token_extensions_property && (!extensions.matches(value) || ("," + value).find(",auth=") != value.npos))
    return config::refused("it must be NAME=VALUE,..., with names of letters other than auth");
  return {};
}

token_source::token_source(const property_map& properties, http_client::options http,
                           std::function<void(const std::string&)> warn)
    : endpoint_(property_or_empty(properties, token_endpoint_property)),
      client_id_(property_or_empty(properties, client_id_property)),
      authorization_(basic_authorization(properties)),
      form_(token_request_form(properties)),
      extensions_(sasl_extensions(property_or_empty(properties, token_extensions_property))),
      http_(std::move(http)),
      warn_(std::move(warn)) {
  http_.within = http_.begins_within = token_request_timeout;
  http_.body_size_bytes_max = token_response_size_bytes_max;
}

result<token_source::access_token> token_source::fetch() const {
  BV_ASSIGN(const auto url, http_client::parse_trusted_url(endpoint_));
  const http_client::request request{.method = "POST",
                                     .target = url.target,
                                     .headers = {{"Authorization", authorization_}, {"Accept", "application/json"}},
                                     .json = form_,
                                     .media_type = "application/x-www-form-urlencoded"};
  const auto response = http_client::connection(url.server, http_).ask_unless_stopped(request, stop_.get_token());
  if (!response) return token_failure(error_kind::unavailable, "is unreachable: " + response.error().message);
  const auto body = access::parse_object(response->body).value_or(boost::json::object());
  if (response->status != 200) {
    // The rest of the body could repeat the request, with its secret.
    const auto code = access::text_in(body, "error");
    const schema::pattern standard_code("(invalid|unauthorized|unsupported|access)_[a-z_]{1,20}");
    const bool is_temporary = response->status >= 500 || response->status == 429 || response->status == 408;
    return token_failure(is_temporary ? error_kind::unavailable : error_kind::invalid,
                         "responded with status " + std::to_string(response->status) +
                             (standard_code.matches(code) ? " (" + code + ")" : ""));
  }
  access_token token{access::text_in(body, "access_token"), token_lifetime(body)};
  if (token.value.empty()) return token_failure(error_kind::unavailable, "sent no access_token");
  return token;
}

result<void> token_source::install(rd_kafka_t* handle, const access_token& token) {
  std::vector<const char*> extensions;
  extensions.reserve(extensions_.size());
  for (const auto& text : extensions_) extensions.push_back(text.c_str());
  const auto expiry = std::chrono::duration_cast<std::chrono::milliseconds>(
      (std::chrono::system_clock::now() + token.lifetime).time_since_epoch());
  std::array<char, 256> reason{};  // not reported, because it can quote the token
  if (rd_kafka_oauthbearer_set_token(handle, token.value.c_str(), expiry.count(), client_id_.c_str(), extensions.data(),
                                     extensions.size(), reason.data(), reason.size()) != RD_KAFKA_RESP_ERR_NO_ERROR)
    return token_failure(error_kind::unavailable, "sent a token that is malformed or has expired");
  expires_at_ = std::chrono::steady_clock::now() + token.lifetime;
  return {};
}

void token_source::refresh(rd_kafka_t* handle) {
  for (duration delay{};;) {
    const auto installed = fetch().and_then([&](const access_token& token) { return install(handle, token); });
    if (installed || stop_.stop_requested()) return;
    const auto& why = installed.error();
    const bool is_first_failure = delay == duration{};
    delay = token_retry_backoff.next(delay);
    if (why.kind != error_kind::unavailable || std::chrono::steady_clock::now() + delay >= expires_at_) {
      rd_kafka_oauthbearer_set_token_failure(handle, why.message.c_str());
      return;
    }
    if (is_first_failure) warn_("the access token is still valid, but cannot be renewed: " + why.message);
    std::mutex unshared;
    std::unique_lock lock(unshared);
    std::condition_variable_any().wait_for(lock, stop_.get_token(), delay, [] { return false; });
  }
}

}  // namespace bv::kafka
