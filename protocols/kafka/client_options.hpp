#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "base/result.hpp"
#include "protocols/http_client/client.hpp"

namespace bv::kafka {

/// What a librdkafka client needs from the node. Each function may be empty.
struct client_options {
  /// Called on librdkafka's threads.
  std::function<void(bool is_warning, std::string_view facility, std::string_view text)> log = {};
  /// Called on librdkafka's threads, with its locks held, when there is something to poll.
  std::function<void()> wake = {};
  std::function<result<std::string>(const std::string& location)> read_secret = {};
  http_client::options token_requests = {};  ///< the authority and the proxy for an OAuth token endpoint
};

}  // namespace bv::kafka
