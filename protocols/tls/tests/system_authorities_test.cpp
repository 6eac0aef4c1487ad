#include "protocols/tls/system_authorities.hpp"

#include <doctest/doctest.h>
#include <unistd.h>

#include <cstdlib>
#include <fstream>

TEST_CASE("the trusted certificates are found on systems that keep them elsewhere than Debian") {
  using bv::openssl::authorities_file;
  const auto root = std::filesystem::temp_directory_path() / ("bv-authorities-" + std::to_string(::getpid()));
  const auto fedora = root / "etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem";
  ::unsetenv("SSL_CERT_FILE");
  CHECK(authorities_file("", root).empty());

  create_directories(fedora.parent_path());
  std::ofstream(fedora) << "certificates";
  CHECK(authorities_file("", root) == fedora.string());
  ::setenv("SSL_CERT_FILE", "/chosen.pem", 1);
  CHECK(authorities_file("", root) == "/chosen.pem");
  CHECK(authorities_file("own.pem", root) == "own.pem");

  create_directories(root / "usr/lib/ssl/certs");
  CHECK(authorities_file("", root).empty());
  ::unsetenv("SSL_CERT_FILE");
  remove_all(root);
}
