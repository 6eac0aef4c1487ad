#include "protocols/tls/port.hpp"

#include <tuple>

namespace bv::tls {
namespace {

/// Null for plaintext.
result<std::shared_ptr<server_certificate>> open_certificate(const edge::environment& env, const port_settings& own,
                                                             std::string protocols) {
  auto files = env.config.of<settings>();
  if (!own.certificate.empty()) std::tie(files.certificate, files.key) = std::tie(own.certificate, own.key);
  if (own.insecure || files.certificate.empty()) return nullptr;
  const auto log_renewal = [log = env.log, warn = env.warn](const result<void>& renewed) {
    if (renewed) return log("a new certificate was loaded", {});
    warn("cannot load the new certificate", {{"why", describe(renewed.error())}});
  };
  return server_certificate::open(files, {.protocols = std::move(protocols), .renewed = log_renewal});
}

}  // namespace

config::problems check_port(const port_settings& own) {
  if (own.certificate.empty() != own.key.empty())
    return {config::refused("certificate and key must be set together; only one of them is given").value()};
  if (own.insecure && !own.certificate.empty())
    return {config::refused("insecure = true and a certificate contradict each other").value()};
  return {};
}

config::problems check_port_files(const port_settings& own) {
  if (!own.enabled || own.certificate.empty()) return {};
  const auto opened = server_certificate::open({own.certificate, own.key}, {});
  return opened ? config::problems{} : config::problems{opened.error()};
}

result<opened_port> open_port(const edge::environment& env, const port_settings& own, const std::string& table,
                              std::string protocols) {
  const auto address = to_text(own.listen);
  BV_ASSIGN(auto certificate, open_certificate(env, own, std::move(protocols)));
  if (!certificate && !own.insecure && !edge::is_loopback(address))
    return failure(
        error_kind::invalid, "insecure_listen",
        "other machines can reach " + address + ": set [" + table + "] certificate and key, or insecure = true",
        address);
  BV_ASSIGN(auto socket, edge::listening_socket::open(address));
  auto bound = own.listen;
  bound.port = socket.port();
  return opened_port{std::move(socket), std::move(certificate), to_text(bound)};
}

}  // namespace bv::tls
