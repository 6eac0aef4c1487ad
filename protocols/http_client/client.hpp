#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/result.hpp"
#include "base/time.hpp"

namespace bv::http_client {

/// Where a server listens: on TCP, or if `socket` is not empty on the Unix socket with that path.
struct address {
  std::string host, port;
  std::string socket = {};
  bool tls = false;                      ///< the server has to prove that it is `host`
  std::vector<std::string> pinned = {};  ///< the only addresses to connect to; empty: those that `host` has then
  friend bool operator==(const address&, const address&) = default;
};
/// "http://HOST:PORT", "HOST:PORT", "http://HOST" (port 80), or with https (443). Error `bad_address`: says what is wrong.
result<address> parse_address(const std::string& text);

struct url {
  address server;
  std::string target;  ///< the path with its query; "/" at least
};
/// Errors: as above; `insecure_address` if it is http:// and not of this machine: anybody on the way could answer.
result<url> parse_trusted_url(const std::string& text);

/// The context of the error for a body above options::body_size_bytes_max.
inline constexpr std::string_view body_too_large = "body_too_large";

struct answer {
  unsigned status = 0;
  std::string etag, body;
  std::string retry_after = {};  ///< the header field as it came
  std::string location = {};     ///< likewise
  std::string request_id = {};   ///< the header field Request-Id, by which a service finds the request in its log
  std::vector<std::pair<std::string, std::string>> headers = {};  ///< all of them, with options::keeps_headers
  std::optional<error> body_error = {};  ///< without options::needs_body: why the body is missing

  /// The entity's version, which its tag names; none if there is no such tag.
  [[nodiscard]] std::optional<std::uint64_t> version() const;
  /// How long the server wants to be left alone from `now` on; none if it does not say so, in seconds or as a date.
  [[nodiscard]] std::optional<std::chrono::seconds> pause_wanted(timestamp now) const;
};

/// An HTTP proxy through which connections are tunnelled with CONNECT.
struct egress_proxy {
  address server = {};                         ///< without a host, all connections are direct
  std::vector<std::string> direct_hosts = {};  ///< in lowercase; ".example.com" stands for all names below it

  /// Whether connections to `target` go through the proxy.
  [[nodiscard]] bool carries(const address& target) const;
};

struct options {
  std::chrono::milliseconds within{30'000};  ///< of one request, from connecting to the last byte
  std::size_t body_size_bytes_max = 256u << 20;
  std::chrono::milliseconds begins_within = within;  ///< until the answer's header is there
  std::string authority = {};  ///< PEM file of who vouches for servers; empty: the system's authorities
  bool needs_body = true;      ///< if not, an answer whose body is too large or broken off is one without a body
  egress_proxy proxy = {};
  bool keeps_headers = false;
  /// PEM files of a client certificate and its private key, read for each new connection; empty: none.
  std::string certificate = {}, key = {};
};

/// One GET on a connection of its own; blocks. `target` is a path with its query,
/// already escaped. Errors, all of kind unavailable or timeout: `connect_failed`
/// (nobody listens, no such host), `tls_failed` (he is not who he should be, or speaks no TLS), `no_answer` (broken off, or no HTTP), `timeout`.
result<answer> get(const address& from, const std::string& target, const options& how = {});

/// One POST of JSON whose answer may take long: `on_line` sees each line of a 200 as it comes, without
/// its end, and the answer's body is empty. Here `within` is the longest silence. Otherwise as get().
result<answer> post_for_lines(const address& to, const std::string& target, const std::string& json,
                              const std::function<void(std::string_view)>& on_line, const options& how = {});

}  // namespace bv::http_client
