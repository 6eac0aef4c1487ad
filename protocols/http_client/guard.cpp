// What is global, IANA's registries of special-purpose addresses say (RFC 6890). Of IPv6 only 2000::/3 is given out.
#include "protocols/http_client/guard.hpp"

#include <arpa/inet.h>
#include <netdb.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <memory>

namespace bv::http_client {
namespace {

constexpr std::size_t addresses_max = 32;

constexpr std::array special_ipv4{
    "0.0.0.0/8",        // this network
    "10.0.0.0/8",       // private
    "100.64.0.0/10",    // behind a carrier's NAT
    "127.0.0.0/8",      // loopback
    "169.254.0.0/16",   // link-local: clouds tell machines their secrets there
    "172.16.0.0/12",    // private
    "192.0.0.0/24",     // protocol assignments
    "192.0.2.0/24",     // documentation
    "192.88.99.0/24",   // relays of 6to4
    "192.168.0.0/16",   // private
    "198.18.0.0/15",    // benchmarks
    "198.51.100.0/24",  // documentation
    "203.0.113.0/24",   // documentation
    "224.0.0.0/3",      // multicast, reserved, broadcast
};
constexpr std::array special_ipv6{
    "2001::/23",      // protocol assignments, Teredo among them
    "2001:db8::/32",  // documentation
    "3fff::/20",      // documentation
};

/// Networks of IPv6 whose addresses have one of IPv4 in them.
struct carrier {
  const char* network;
  std::size_t at_byte;
};
constexpr std::array carriers{carrier{"::ffff:0:0/96", 12}, carrier{"64:ff9b::/96", 12}, carrier{"2002::/16", 2}};

bool lies_in(const char* network, std::string_view address) { return edge::network::parse(network)->has(address); }

bool lies_in_any(const auto& networks, std::string_view address) {
  return std::ranges::any_of(networks, [&](const char* one) { return lies_in(one, address); });
}

tl::unexpected<error> bad_url(const std::string& why) {
  return failure(error_kind::invalid, "bad_url", "the URL " + why + "; use the form https://example.com/path");
}

}  // namespace

result<url> parse_foreign_url(std::string_view text) {
  if (!text.starts_with("http://") && !text.starts_with("https://")) return bad_url("does not start with https://");
  if (std::ranges::any_of(text, [](unsigned char c) { return c <= ' ' || c >= 0x7f || c == '#' || c == '\\'; }))
    return bad_url("contains a space, a #, a backslash or a non-ASCII character");
  const auto path = std::min(text.find_first_of("/?", text.find("//") + 2), text.size());
  auto server = parse_address(std::string(text.substr(0, path)));
  const auto port = server ? std::stoi(server->port) : 0;
  if (port < 1 || port > 65535) return bad_url("has no host, has user information, or has an invalid port");
  const std::string target(text.substr(path));
  return url{*std::move(server), target.starts_with('/') ? target : "/" + target};
}

bool is_global(std::string_view address) {
  const std::string text(address);
  std::array<std::uint8_t, 16> octets{};
  if (::inet_pton(AF_INET, text.c_str(), octets.data()) == 1) return !lies_in_any(special_ipv4, text);
  if (::inet_pton(AF_INET6, text.c_str(), octets.data()) != 1) return false;
  for (const auto& [network, at_byte] : carriers)
    if (char carried[INET_ADDRSTRLEN]; lies_in(network, text))
      return is_global(::inet_ntop(AF_INET, &octets[at_byte], carried, sizeof carried));
  return lies_in("2000::/3", text) && !lies_in_any(special_ipv6, text);
}

result<std::vector<std::string>> system_resolver(const std::string& host) {
  // RFC 6761 section 6.4: nobody is asked. So the URLs of examples lead nowhere.
  if (host.ends_with(".invalid")) return failure(error_kind::unavailable, "name_unknown", host + " has no address");
  addrinfo wanted{}, *found = nullptr;
  wanted.ai_socktype = SOCK_STREAM;
  if (const int fault = ::getaddrinfo(host.c_str(), nullptr, &wanted, &found))
    return failure(error_kind::unavailable, "name_unknown", "can't look up " + host + ": " + ::gai_strerror(fault));
  const std::unique_ptr<addrinfo, void (*)(addrinfo*)> owned(found, ::freeaddrinfo);
  std::vector<std::string> all;
  for (; found && all.size() < addresses_max; found = found->ai_next) {
    sockaddr_storage one{};
    std::memcpy(&one, found->ai_addr, found->ai_addrlen);
    all.push_back(edge::address_text(one));
  }
  return all;
}

result<std::vector<std::string>> checked_addresses(const address& server, const resolver& resolve,
                                                   const std::vector<edge::network>& allowed) {
  BV_ASSIGN(auto all, resolve(server.host));
  if (all.empty()) return failure(error_kind::unavailable, "name_unknown", server.host + " has no address");
  auto others = all;
  std::erase_if(others, [&](const std::string& one) {
    return std::ranges::any_of(allowed, [&](const edge::network& some) { return some.has(one); });
  });
  if (!std::ranges::all_of(others, is_global))
    return failure(error_kind::invalid, "address_refused",
                   server.host + " has an address that is neither public nor in [outbound] allowed_networks");
  if (!server.tls && !others.empty())
    return failure(error_kind::invalid, "insecure_address",
                   server.host + " must use https because it is not in [outbound] allowed_networks");
  return all;
}

}  // namespace bv::http_client
