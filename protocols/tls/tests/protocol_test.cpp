#include "protocols/tls/watched_files.hpp"

#include <doctest/doctest.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "protocols/tls/server_certificate.hpp"

using namespace std::chrono_literals;

TEST_CASE("watched files: each change is told once, and not looked for too often") {
  const auto name = std::filesystem::temp_directory_path() / ("bv-watched-" + std::to_string(::getpid()));
  bv::tls::watched_files watched({name.string()});
  const auto start = bv::tls::watched_files::instant{} + 1h;
  CHECK_FALSE(watched.changed(start, 1s));
  std::ofstream(name) << "new";
  CHECK_FALSE(watched.changed(start + 999ms, 1s));
  CHECK(watched.changed(start + 1s, 1s));
  CHECK_FALSE(watched.changed(start + 2s, 1s));
  std::filesystem::remove(name);
  CHECK(watched.changed(start + 3s, 1s));
}

// With real certificates and clients: tests/e2e/tls_test.py.
TEST_CASE("server certificate: a file that is not there is named") {
  const auto opened = bv::tls::server_certificate::open({"no-such.crt", "no-such.key"}, {});
  REQUIRE_FALSE(opened);
  CHECK(opened.error().code == "certificate_unreadable");
  CHECK(opened.error().context == "no-such.crt");
}
