// TLS has no port of its own: those who have one read its table.
#include "protocols/edge/protocol.hpp"
#include "protocols/tls/server_certificate.hpp"

namespace bv::tls {
namespace {

config::problems check(const settings& chosen) {
  if (chosen.certificate.empty() && !chosen.client_authority.empty())
    return {config::refused("client_authority needs certificate and key").value()};
  if (chosen.certificate.empty() && chosen.device_certificates)
    return {config::refused("device_certificates needs certificate and key").value()};
  if (chosen.certificate.empty() == chosen.key.empty()) return {};
  return {config::refused("certificate and key must be set together; only one of them is given").value()};
}

config::problems check_files(const settings& chosen) {
  if (chosen.certificate.empty()) return {};
  const auto opened = server_certificate::open(chosen, {});
  return opened ? config::problems{} : config::problems{opened.error()};
}

}  // namespace

edge::protocol protocol() {
  return {.name = "tls",
          .settings = config::table_of<settings>("tls")
                          .key("certificate", config::file(), &settings::certificate)
                          .key("key", config::file(), &settings::key)
                          .key("client_authority", config::file(), &settings::client_authority)
                          .key("device_certificates", config::boolean(), &settings::device_certificates)
                          .check(check)
                          .files(check_files),
          .certificate = [](const config::values& all) { return all.of<settings>().certificate; },
          .make = [](const edge::environment&) { return std::unique_ptr<edge::service>(); }};
}

}  // namespace bv::tls
