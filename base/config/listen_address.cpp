#include "base/config/listen_address.hpp"

#include <algorithm>
#include <charconv>

#include "base/config/texts.hpp"

namespace bv::config {
namespace {

/// Of names and numbers of hosts; an IPv6 address has a zone behind '%'.
bool in_host(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
         std::string_view(".-_:%").find(c) != std::string_view::npos;
}

}  // namespace

std::string to_text(const listen_address& address) {
  const bool six = address.host.find(':') != std::string::npos;
  return (six ? "[" + address.host + "]" : address.host) + ":" + std::to_string(address.port);
}

result<listen_address> parse_address(std::string_view text) {
  const auto wrong = [&](std::string_view why) {
    return refused(quoted(text) + " is not a valid address; " + std::string(why) +
                   "it must be HOST:PORT, such as 127.0.0.1:8080 or [::1]:8080");
  };
  if (text.find("://") != text.npos) return wrong("omit the scheme: ");
  const auto colon = text.rfind(':');
  if (colon == text.npos && !text.empty()) return wrong("the port is missing: ");
  if (colon == text.npos || colon == 0) return wrong("");
  listen_address address{std::string(text.substr(0, colon)), 0};
  if (address.host.front() == '[' && address.host.back() == ']')
    address.host = address.host.substr(1, address.host.size() - 2);
  else if (address.host.find(':') != std::string::npos)
    return wrong("");
  const char* const end = text.data() + text.size();
  const auto [stopped, fault] = std::from_chars(text.data() + colon + 1, end, address.port);
  if (fault != std::errc{} || stopped != end || address.host.empty() || !std::ranges::all_of(address.host, in_host))
    return wrong("");
  return address;
}

bool collide(const listen_address& one, const listen_address& other) {
  const auto is_six = [](const std::string& host) { return host.find(':') != std::string::npos; };
  const auto is_all = [](const std::string& host) { return host == "0.0.0.0" || host == "::"; };
  const auto number_of = [](const std::string& host) { return host == "localhost" ? std::string("127.0.0.1") : host; };
  return one.port != 0 && one.port == other.port && is_six(one.host) == is_six(other.host) &&
         (is_all(one.host) || is_all(other.host) || number_of(one.host) == number_of(other.host));
}

}  // namespace bv::config
