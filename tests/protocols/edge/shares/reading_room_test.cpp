#include "protocols/edge/shares/reading_room.hpp"

#include <doctest/doctest.h>

#include <future>
#include <stdexcept>
#include <string>

#include "protocols/edge/door/credentials.hpp"
#include "protocols/edge/ids.hpp"

namespace bv::edge {
namespace {

TEST_CASE("reading room: the text of an exception goes to the log and not to the client") {
  std::string logged;
  const auto room = std::make_shared<reading_room>(1, 4, shares{}, [&](std::string_view why) { logged = why; });
  std::promise<result<int>> outcome;
  room->read<int>(
      credentials({}, machine_time, {}).identify({.wire = "http", .user = "ada"}).value(),
      [](const auto& then) { then({}); }, []() -> result<int> { throw std::runtime_error("row 7 is damaged"); },
      [&](result<int> read) { outcome.set_value(std::move(read)); });
  const auto read = outcome.get_future().get();
  room->stop();
  REQUIRE_FALSE(read);
  CHECK(read.error().message == "the query failed with an internal error");
  CHECK(logged == "row 7 is damaged");
}

}  // namespace
}  // namespace bv::edge
