#include "protocols/tls/system_authorities.hpp"

#include <array>
#include <cstdlib>

namespace bv::openssl {
namespace {

constexpr const char* debian_directory = "usr/lib/ssl/certs";
constexpr std::array other_files{
    "etc/ssl/certs/ca-certificates.crt",                 // Arch, Gentoo
    "etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",  // Fedora, RHEL
    "etc/ssl/ca-bundle.pem",                             // SUSE
    "etc/ssl/cert.pem",
};

}  // namespace

std::string authorities_file(const std::string& configured, const std::filesystem::path& root) {
  std::error_code ignored;
  if (!configured.empty() || exists(root / debian_directory, ignored)) return configured;
  if (const char* chosen = std::getenv("SSL_CERT_FILE"); chosen != nullptr && *chosen != '\0') return chosen;
  for (const char* file : other_files)
    if (exists(root / file, ignored)) return root / file;
  return {};
}

}  // namespace bv::openssl
