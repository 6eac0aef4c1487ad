// What the protocols with a TCP port of their own have in common: the configuration keys, and opening the port.
#pragma once

#include <memory>
#include <string>
#include <utility>

#include "base/config/listen_address.hpp"
#include "protocols/edge/listening_socket.hpp"
#include "protocols/edge/protocol.hpp"
#include "protocols/tls/server_certificate.hpp"

namespace bv::tls {

/// The base of such a protocol's settings.
struct port_settings {
  explicit port_settings(std::uint16_t default_port) : listen{"127.0.0.1", default_port} {}

  bool enabled = false;
  config::listen_address listen;
  std::string certificate, key;  ///< PEM files; empty: those of `[tls]`
  bool insecure = false;
};

config::problems check_port(const port_settings& own);
config::problems check_port_files(const port_settings& own);

/// A table with the keys of port_settings, to which a protocol adds its own.
template <class Settings>
config::table_of<Settings> port_table(std::string name) {
  return config::table_of<Settings>(std::move(name))
      .key("enabled", config::boolean(), &Settings::enabled)
      .key("listen", config::address(), &Settings::listen)
      .key("certificate", config::file(), &Settings::certificate)
      .key("key", config::file(), &Settings::key)
      .key("insecure", config::boolean(), &Settings::insecure)
      .check([](const Settings& own) { return check_port(own); })
      .files([](const Settings& own) { return check_port_files(own); });
}

/// Adds what the node needs to know about the port.
template <class Settings>
edge::protocol with_port(edge::protocol described) {
  described.listens = [](config::values& all) {
    auto& own = all.of<Settings>();
    return own.enabled ? &own.listen : nullptr;
  };
  described.said_open = [](const config::values& all) { return all.of<Settings>().insecure; };
  described.certificate = [](const config::values& all) {
    const auto& own = all.of<Settings>();
    return own.enabled ? own.certificate : "";
  };
  return described;
}

struct opened_port {
  edge::listening_socket socket;
  std::shared_ptr<server_certificate> certificate;  ///< null for plaintext
  std::string address;                              ///< with the port that was bound
};

/// `table` is the name of the protocol's table, and `protocols` is as in server_options. Errors: `insecure_listen`,
/// and those of the certificate and the socket.
result<opened_port> open_port(const edge::environment& env, const port_settings& own, const std::string& table,
                              std::string protocols = {});

}  // namespace bv::tls
