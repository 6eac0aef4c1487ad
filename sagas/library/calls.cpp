#include <bitvelocity/calls.hpp>
#include <stdexcept>

#include "base/schema/sagas/saga.hpp"
#include "sagas/engine/http/http_call.hpp"

namespace bv {
namespace {

call with_json_body(call request, const json_text& body) {
  request.body = body.empty() ? "{}" : body.text();
  request.body_is_json = true;
  return request;
}

std::vector<sagas::http_header> to_wire_headers(const name_value_list& headers) {
  std::vector<sagas::http_header> converted;
  converted.reserve(headers.size());
  for (const auto& [name, value] : headers) converted.push_back({name, value});
  return converted;
}

}  // namespace

call to(std::string type, std::string id, std::string command, const json_text& fields) {
  call request{call::target::entity, std::move(type), std::move(id), {}};
  request.label = std::move(command);
  return with_json_body(std::move(request), fields);
}

typed_call<std::optional<json_text>> to_state(std::string type, std::string id) {
  return {{call::target::state, std::move(type), std::move(id), {}}};
}

typed_call<json_text> to_query(std::string name, const json_text& parameters) {
  return {with_json_body({call::target::query, std::move(name), {}, {}}, parameters)};
}

call detail::start_with_json(std::string name, std::string id, const json_text& input) {
  return with_json_body({call::target::saga, std::move(name), std::move(id), {}}, input);
}

call signal_saga(std::string_view name, std::string_view id, std::string signal, std::string payload) {
  return to<sagas::run::contract>(sagas::saga_id(name, id), sagas::run::receive{std::move(signal), std::move(payload)});
}

call cancel_saga(std::string_view name, std::string_view id, std::string reason) {
  return to<sagas::run::contract>(sagas::saga_id(name, id), sagas::run::cancel{std::move(reason)});
}

url_path::url_path(std::initializer_list<std::string_view> segments)
    : text(sagas::http_path(std::vector<std::string>(segments.begin(), segments.end()))) {}

std::optional<std::string> http_response::header(std::string_view name) const {
  const auto all = to_wire_headers(headers);
  const auto found = sagas::find_header(all, name);
  return found ? std::optional<std::string>(*found) : std::nullopt;
}

bytes encode(const http_response& response) {
  return sagas::encode(sagas::http_response{response.status, to_wire_headers(response.headers), response.body});
}

result<void> decode(bytes_view data, http_response& response) {
  sagas::http_response stored;
  BV_TRY(sagas::decode(data, stored));
  response = {stored.status, std::move(stored.body)};
  response.headers.reserve(stored.headers.size());
  for (auto& [name, value] : stored.headers) response.headers.emplace_back(std::move(name), std::move(value));
  return {};
}

typed_call<http_response> to_http(std::string service, std::string method, const url_path& path,
                                  const http_options& options) {
  if (!options.json.empty() && !options.body.empty())
    throw std::invalid_argument("an HTTP request has either `json` or `body`, not both");
  const sagas::http_request request{std::move(method), sagas::with_query(path.text, options.query),
                                    to_wire_headers(options.headers),
                                    options.json.empty() ? options.body : options.json.text()};
  return {sagas::to_http(std::move(service), request)};
}

}  // namespace bv
