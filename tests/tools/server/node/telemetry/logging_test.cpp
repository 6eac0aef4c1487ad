#include "tools/server/node/telemetry/logging.hpp"

#include <doctest/doctest.h>

#include <array>
#include <memory>
#include <string>
#include <thread>
#include <vector>

namespace node_tests {

using namespace bv::tools;

namespace {

constexpr std::string_view traceparent = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";
const bv::timestamp noon{1'800'000'000'250'000'000};

struct closer {
  void operator()(std::FILE* file) const { std::fclose(file); }
};

std::vector<std::string> lines_of(std::FILE* file) {
  std::rewind(file);
  std::vector<std::string> lines(1);
  for (int c = std::fgetc(file); c != EOF; c = std::fgetc(file))
    if (c == '\n')
      lines.emplace_back();
    else
      lines.back() += static_cast<char>(c);
  lines.pop_back();
  return lines;
}

}  // namespace

TEST_CASE("logging: a JSON line is one object with the trace and correlation ids") {
  const auto line = format_line(log_format::json, noon, log_level::warning, "saga", "step \"reserve\"\nfailed",
                                {traceparent, "order-7"}, {{"attempt", "2"}, {"path", "a\\b\x01"}});
  CHECK(
      line ==
      R"({"time":"2027-01-15T08:00:00.25Z","level":"warning","component":"saga","message":"step \"reserve\"\nfailed",)"
      R"("trace_id":"4bf92f3577b34da6a3ce929d0e0e4736","correlation_id":"order-7","attempt":"2","path":"a\\b\u0001"})");
}

TEST_CASE("logging: a text line is one line, its values quoted where they need it") {
  const auto line = format_line(log_format::text, noon, log_level::info, "node", "ready\nnow", {{}, "c1"},
                                {{"folder", "/a b"}, {"port", "8080"}, {"empty", ""}});
  CHECK(line ==
        "2027-01-15T08:00:00.25Z info node: ready\\nnow folder=\"/a b\" port=8080 empty=\"\" correlation_id=c1");
}

TEST_CASE(
    "logging: what others wrote stays text: no order to a terminal, no end of a line, no bytes that are no text") {
  const auto shown = [](std::string_view value, log_format format) {
    const auto line = format_line(format, noon, log_level::info, "a", "b", {}, {{"v", std::string(value)}});
    return line.substr(line.find(format == log_format::json ? "\"v\":" : " v=") + (format == log_format::json ? 4 : 3));
  };
  CHECK(shown("M\u00fcnchen\u20ac\U0001f600", log_format::text) == "M\u00fcnchen\u20ac\U0001f600");
  CHECK(shown("M\u00fcnchen\u20ac\U0001f600", log_format::json) == "\"M\u00fcnchen\u20ac\U0001f600\"}");
  for (const auto& [sent, written] :
       std::vector<std::pair<std::string, std::string>>{{"a\u009b2J", "a\\u009b2J"},
                                                        {"a\u0085b", "a\\u0085b"},
                                                        {"a\u2028b", "a\\u2028b"},
                                                        {"a\u202eb", "a\\u202eb"},
                                                        {"a\xff\xfe"
                                                         "b",
                                                         "a\\ufffd\\ufffdb"},
                                                        {"cut\xe2\x82", "cut\\ufffd\\ufffd"},
                                                        {"\xc0\x8a", "\\ufffd\\ufffd"}}) {
    CHECK(shown(sent, log_format::text) == written);
    CHECK(shown(sent, log_format::json) == "\"" + written + "\"}");
  }
  CHECK(shown("x\x1b[2J", log_format::text) == "\"x\\u001b[2J\"");
}

TEST_CASE("logging: what is no traceparent has no trace id") {
  CHECK(trace_id_of(traceparent) == "4bf92f3577b34da6a3ce929d0e0e4736");
  CHECK(trace_id_of("").empty());
  CHECK(trace_id_of("00-short-1-01").empty());
  CHECK(format_line(log_format::json, noon, log_level::error, "a", "b", {"junk", {}}, {}).find("trace_id") ==
        std::string::npos);
}

TEST_CASE("logging: lines below the level are not written, the others are, from any thread") {
  const std::unique_ptr<std::FILE, closer> file(std::tmpfile());
  REQUIRE(file);
  {
    logger log(log_level::info, log_format::text, file.get());
    log.write(log_level::debug, "a", "not this one");
    std::vector<std::jthread> writers;
    for (int i = 0; i < 4; ++i)
      writers.emplace_back([&log] {
        for (int n = 0; n < 100; ++n) log.write(log_level::info, "a", "line");
      });
    writers.clear();
    log.flush();
    CHECK(log.dropped_lines() == 0);
  }
  const auto lines = lines_of(file.get());
  CHECK(lines.size() == 400);
  for (const auto& line : lines) CHECK(line.ends_with(" info a: line"));
}

TEST_CASE("logging: level and format can be changed") {
  const std::unique_ptr<std::FILE, closer> file(std::tmpfile());
  REQUIRE(file);
  {
    logger log(log_level::info, log_format::text, file.get());
    log.write(log_level::debug, "a", "not this one");
    log.change(log_level::debug, log_format::json);
    log.write(log_level::debug, "a", "this one");
    log.change(log_level::error, log_format::json);
    log.write(log_level::warning, "a", "nor this one");
  }
  const auto lines = lines_of(file.get());
  REQUIRE(lines.size() == 1);
  CHECK(lines.front().find(R"("message":"this one")") != std::string::npos);
}

}  // namespace node_tests
