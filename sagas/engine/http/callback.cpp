#include "sagas/engine/http/callback.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "base/schema/sagas/saga.hpp"
#include "base/text/hex_digit.hpp"
#include "base/text/percent.hpp"
#include "base/text/split.hpp"
#include "sagas/engine/engine.hpp"

namespace bv::sagas {
namespace {

constexpr std::size_t callback_path_size_max = 1024;

/// Undoes percent-encoding and JSON's "\/", and leaves everything else as it is.
std::string unescaped(std::string_view text) {
  std::string plain;
  while (!text.empty()) {
    if (text.starts_with("\\/")) text.remove_prefix(1);
    const bool encoded = text.size() >= 3 && text[0] == '%' && hex_digit(text[1]) >= 0 && hex_digit(text[2]) >= 0;
    plain += encoded ? static_cast<char>(hex_digit(text[1]) * 16 + hex_digit(text[2])) : text.front();
    text.remove_prefix(encoded ? 3 : 1);
  }
  return plain;
}

std::vector<callback_target> callbacks_in(std::string_view text) {
  const auto plain = unescaped(text);
  std::vector<callback_target> found;
  for (auto start = plain.find(callback_path_prefix); start != std::string::npos;
       start = plain.find(callback_path_prefix, start + 1)) {
    const auto segments = split(plain.substr(start + callback_path_prefix.size(), callback_path_size_max), '/');
    if (segments.size() < 3) continue;
    if (auto target = parse_callback(segments[0], unescaped(segments[1]), segments[2].substr(0, callback_secret_size)))
      found.push_back(*std::move(target));
  }
  return found;
}

}  // namespace

std::function<std::string(const entity_key&, std::string_view)> callback_urls(std::string base_url) {
  if (base_url.empty()) return {};
  return [base_url = std::move(base_url)](const entity_key& run, std::string_view secret) {
    auto url = base_url;
    url.append(callback_path_prefix).append(run.tenant()).append("/");
    append_percent_encoded(url, run.id());
    return url.append("/").append(secret);
  };
}

std::optional<callback_target> parse_callback(std::string_view tenant, std::string_view saga, std::string_view secret) {
  auto run = entity_key::make(tenant, saga_type_name, saga);
  if (!run || secret.size() != callback_secret_size ||
      secret.find_first_not_of("0123456789abcdef") != std::string_view::npos)
    return std::nullopt;
  return callback_target{*std::move(run), std::string(secret)};
}

std::optional<callback_target> find_callback(std::string_view text) {
  auto found = callbacks_in(text);
  if (found.empty()) return std::nullopt;
  return std::move(found.front());
}

std::string without_callback_secrets(std::string text) {
  const std::string zeros(callback_secret_size, '0');
  for (const auto& target : callbacks_in(text))
    for (auto start = text.find(target.secret); start != std::string::npos;
         start = text.find(target.secret, start + callback_secret_size))
      text.replace(start, callback_secret_size, zeros);
  return text;
}

runtime::command_request callback_request(const callback_target& target, std::string payload) {
  // Without a command ID no rejection is stored, so a caller without the secret cannot write to the journal.
  return {.entity = target.run,
          .command = run::contract::encode(run::command(run::use_callback{target.secret, std::move(payload)})),
          .command_id = {},
          .from = {.principal = {}, .trace = {}, .correlation = {}, .source = runtime::origin::node},
          .deadline = {},
          .expected_version = {}};
}

}  // namespace bv::sagas
