// Callback URLs: BASE/api/bv/callbacks/TENANT/SAGA/SECRET. The secret is the only credential, so logs and recordings
// must not show it.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "base/entity_key.hpp"
#include "runtime/gateway.hpp"

namespace bv::sagas {

inline constexpr std::string_view callback_path_prefix = "/api/bv/callbacks/";
inline constexpr std::size_t callback_secret_size = 32;  ///< lowercase hexadecimal digits

struct callback_target {
  entity_key run;
  std::string secret;
};

/// For saga_host::callback_url. Null if `base_url` is empty.
std::function<std::string(const entity_key& run, std::string_view secret)> callback_urls(std::string base_url);
/// From the decoded segments of a path. Nothing if they cannot belong to a callback URL.
std::optional<callback_target> parse_callback(std::string_view tenant, std::string_view saga, std::string_view secret);
/// The first callback URL in a text, where it may be escaped for JSON or percent-encoded.
std::optional<callback_target> find_callback(std::string_view text);
/// Replaces the secret of each URL that find_callback() would find by zeros.
std::string without_callback_secrets(std::string text);

/// The command that delivers a callback. A repetition with the same payload is accepted and has no effect.
runtime::command_request callback_request(const callback_target& target, std::string payload);

}  // namespace bv::sagas
