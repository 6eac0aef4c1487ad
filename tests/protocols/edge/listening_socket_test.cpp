#include "protocols/edge/listening_socket.hpp"

#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include <doctest/doctest.h>

#include <cstring>
#include <filesystem>
#include <fstream>

#include "protocols/local/socket_path.hpp"
#include "tests/protocols/local/deep_folder.hpp"

namespace edge_tests {

using namespace bv;
using edge::listening_socket;

namespace {

/// Leaves what a process leaves that was killed: a socket that nobody listens on.
void leave_socket(const std::string& path) {
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  std::strncpy(address.sun_path, path.c_str(), sizeof address.sun_path - 1);
  const int socket = ::socket(AF_UNIX, SOCK_STREAM, 0);
  REQUIRE(::bind(socket, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0);
  ::close(socket);
}

}  // namespace

TEST_CASE("listening socket: a Unix socket is its folder's owner's only, and goes with its server") {
  const local::deep_folder place;
  for (const auto& folder : {place.root, place.path}) {
    const auto path = folder + "/a.sock";
    {
      const auto opened = listening_socket::open("unix:" + path);
      REQUIRE(opened);
      CHECK(opened->is_private());
      struct stat about {
      }, around{};
      REQUIRE(::stat(path.c_str(), &about) == 0);
      REQUIRE(::stat(folder.c_str(), &around) == 0);
      CHECK(S_ISSOCK(about.st_mode));
      CHECK((about.st_mode & 0777) == 0600);
      CHECK(about.st_uid == around.st_uid);
      const auto name = local::socket_path::of(path);
      REQUIRE(name);
      sockaddr_un address{};
      address.sun_family = AF_UNIX;
      std::strncpy(address.sun_path, name->name().c_str(), sizeof address.sun_path - 1);
      const int client = ::socket(AF_UNIX, SOCK_STREAM, 0);
      CHECK(::connect(client, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0);
      ::close(client);
    }
    CHECK_FALSE(std::filesystem::exists(path));
  }
}

TEST_CASE("listening socket: it knows who can reach it, and takes addresses only") {
  for (const auto* where : {"127.0.0.1:0", "localhost:0", "127.8.9.1:0", "[::1]:0"}) {
    const auto opened = listening_socket::open(where);
    if (!opened && std::string_view(where).starts_with('[')) continue;  // a machine without IPv6
    REQUIRE(opened);
    CHECK(opened->is_private());
    CHECK(opened->port() > 0);
  }
  const auto all = listening_socket::open("0.0.0.0:0");
  REQUIRE(all);
  CHECK_FALSE(all->is_private());
  for (const auto* where : {"", "127.0.0.1", "127.0.0.1:", "127.0.0.1:x", "127.0.0.1:70000", "::1:80", "[127.0.0.1]:80",
                            "example.org:80"}) {
    const auto refused = listening_socket::open(where);
    REQUIRE_FALSE(refused);
    CHECK(refused.error().code == "bad_listen_address");
  }
}

TEST_CASE("listening socket: one that a dead process left is replaced, one of a living is not") {
  const local::deep_folder place;
  const auto path = place.root + "/a.sock";
  leave_socket(path);
  const auto first = listening_socket::open("unix:" + path);
  REQUIRE(first);
  const auto second = listening_socket::open("unix:" + path);
  REQUIRE_FALSE(second);
  CHECK(second.error().code == "listen_failed");
  CHECK(second.error().context == "unix:" + path);
  CHECK(std::filesystem::exists(path));
}

TEST_CASE("listening socket: what is no socket stays where it is") {
  const local::deep_folder place;
  const auto path = place.root + "/a.sock";
  std::ofstream(path) << "precious";
  CHECK(listening_socket::open("unix:" + path).error().code == "listen_failed");
  CHECK(std::filesystem::file_size(path) == 8);
  CHECK(listening_socket::open("unix:/nowhere/a.sock").error().code == "listen_failed");
}

}  // namespace edge_tests
