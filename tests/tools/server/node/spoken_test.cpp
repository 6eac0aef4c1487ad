#include "tools/server/node/spoken.hpp"

#include <doctest/doctest.h>

#include "protocols/edge/door/door.hpp"
#include "tests/protocols/edge/empty_log.hpp"
#include "tests/tools/server/node/kept_log.hpp"

namespace node_tests {

using namespace bv;
using namespace bv::tools;

namespace {

using lines = std::vector<std::string>;

/// Writes down what it goes through.
class noting_service final : public edge::service {
 public:
  noting_service(std::string name, lines& to) : name_(std::move(name)), to_(to) {}
  ~noting_service() override { note("goes"); }
  result<void> serve(edge::door& in) override { return note("serves " + in.node_name()), result<void>(); }
  [[nodiscard]] std::uint16_t port() const override { return 7; }
  void drain() override { note("drains"); }
  void stop() override { note("stops"); }

 private:
  void note(const std::string& what) { to_.push_back(name_ + " " + what); }
  const std::string name_;
  lines& to_;
};

edge::protocol noting(const std::string& name, lines& to) {
  return {.name = name, .make = [name, &to](const edge::environment& around) -> std::unique_ptr<edge::service> {
            around.log("is made", {{"by", "a test"}});
            return name == "off" ? nullptr : std::make_unique<noting_service>(name, to);
          }};
}

/// Nobody asks it.
struct nothing_to_ask final : runtime::gateway {
  void ask(runtime::command_request, runtime::receipt_handler) override {}
  void view(runtime::view_request, runtime::view_handler) override {}
};

}  // namespace

TEST_CASE("spoken protocols: the first serves last and goes first, for others live on it") {
  lines seen;
  kept_log log;
  {
    nothing_to_ask entities;
    edge::test::empty_log events(1);
    edge::door in({.entities = entities, .events = events, .aggregates = {}, .name = "n1"});
    spoken_protocols all(std::make_shared<const std::vector<edge::protocol>>(
                             std::vector{noting("port", seen), noting("off", seen), noting("guest", seen)}),
                         {}, log.log());
    REQUIRE(all.serve(in));
    CHECK(all.port("guest") == 7);
    CHECK(all.port("off") == 0);
  }
  CHECK(seen == lines{"guest serves n1", "port serves n1", "guest drains", "port drains", "guest stops", "port stops",
                      "port goes", "guest goes"});
  CHECK(log.text().find("off: is made by=\"a test\"") != std::string::npos);
}

}  // namespace node_tests
