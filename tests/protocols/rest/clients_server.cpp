// A server over the fake node for other people's clients: prints its port, serves until its input ends.
// The fixture checks its set-up with doctest; here a failure shows in the client.
#define DOCTEST_CONFIG_DISABLE
#include <cstdio>

#include "tests/protocols/rest/coupon_fixture.hpp"

int main() {
  bv::http::settings how;
  // Longer than a busy machine keeps a client from sending: whoever
  // finds his kept connection closed while he sends must start anew.
  how.bounds.idle_timeout = std::chrono::seconds(30);
  how.bounds.streams_max = 16;
  bv::rest::test::coupon_server server(how, {}, {.heartbeat = std::chrono::milliseconds(200)}, {.deflate = true});
  std::printf("%u\n", static_cast<unsigned>(server.http->port()));
  std::fflush(stdout);
  while (std::getchar() != EOF) {
  }
}
