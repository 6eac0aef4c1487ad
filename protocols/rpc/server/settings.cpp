#include "protocols/rpc/server/settings.hpp"

#include "protocols/rpc/tls_files.hpp"

namespace bv::rpc {
namespace {

config::problems check(const settings& chosen) {
  config::problems found;
  const auto wrong = [&](std::string why) { found.push_back(config::refused(std::move(why)).value()); };
  if (chosen.certificate.empty() != chosen.key.empty())
    wrong("certificate and key must be set together; only one of them is given");
  if (chosen.insecure && !chosen.certificate.empty()) wrong("insecure = true and a certificate contradict each other");
  return found;
}

config::problems check_files(const settings& chosen) {
  if (!chosen.enabled || chosen.certificate.empty()) return {};
  const auto fine = check_tls_files(chosen.certificate, chosen.key);
  return fine ? config::problems{} : config::problems{fine.error()};
}

}  // namespace

config::table table() {
  return config::table_of<settings>("rpc")
      .key("enabled", config::boolean(), &settings::enabled)
      .key("listen", config::address(), &settings::listen)
      .key("certificate", config::file(), &settings::certificate)
      .key("key", config::file(), &settings::key)
      .key("insecure", config::boolean(), &settings::insecure)
      .check(check)
      .files(check_files);
}

}  // namespace bv::rpc
