#pragma once

#include <filesystem>
#include <string>

namespace bv::openssl {

/// The file of trusted CA certificates to pass to a TLS library: `configured`, unless it is empty.
///
/// The libraries in the release archive look for the system's certificates at Debian's paths. On a system without these
/// paths, the result is SSL_CERT_FILE or that system's own file. An empty result means that the library's default works.
std::string authorities_file(const std::string& configured, const std::filesystem::path& root = "/");

}  // namespace bv::openssl
