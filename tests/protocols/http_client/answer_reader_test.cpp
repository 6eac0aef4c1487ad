#include "protocols/http_client/answer_reader.hpp"

#include <doctest/doctest.h>

#include <string>
#include <vector>

#include "tests/protocols/cuts.hpp"

namespace http_client_tests {

using namespace bv;
using namespace bv::http_client;

namespace {

/// All answers of a connection that then ends, and why the reader stopped if it did.
std::vector<std::string> outcome_of(const std::vector<std::string>& pieces) {
  answer_reader reader(100);
  std::vector<std::string> all;
  const auto keep = [&] {
    while (reader.whole()) {
      const bool alive = reader.keeps_alive();
      const auto one = reader.release();
      all.push_back(std::to_string(one.status) + " " + one.etag + " " + one.body + (alive ? "" : " (last)"));
    }
  };
  result<void> read;
  for (const auto& piece : pieces) {
    read = reader.take(piece);
    keep();
    if (!read) break;
  }
  if (read) read = reader.end();
  keep();
  if (!read) all.push_back(read.error().message);
  return all;
}

}  // namespace

TEST_CASE("answer reader: answers that are cut at any byte are the same as whole, errors too") {
  const std::string after = "HTTP/1.1 200 OK\r\nETag: \"7\"\r\nContent-Length: 5\r\n\r\nhello",
                    chunked = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n";
  for (const std::string& first : std::vector<std::string>{
           "", "HTTP/1.1 204 No Content\r\n\r\n", "HTTP/1.1 404 Not Found\r\nContent-Length: 0\r\n\r\n",
           chunked + "0\r\n\r\n", chunked + "2\r\nhi\r\n0\r\nT: t\r\n\r\n", chunked + "2\r\nhi!\r\n",
           chunked + "65\r\n", "HTTP/1.1 200 OK\r\nContent-Length: 101\r\n\r\n", "SSH-2.0-OpenSSH_9.2\r\n",
           "HTTP/1.1 200 OK\r\nContent-Length: x\r\n\r\n", "HTTP/1.0 200 OK\r\n\r\nuntil the end ",
           "HTTP/1.1 200 OK\r\n\r\n" + std::string(90, 'x')})
    test::check_any_cut(first + after, outcome_of);
}

TEST_CASE("answer reader: the lines of an answer are the same wherever it is cut, and so is what follows the last") {
  const auto lines_of = [](const std::vector<std::string>& pieces) {
    answer_reader reader(100);
    std::vector<std::string> all;
    for (const auto& piece : pieces) {
      REQUIRE(reader.take(piece));
      reader.take_lines([&](std::string_view line) { all.emplace_back(line); });
    }
    REQUIRE(reader.whole());
    all.push_back("then " + reader.release().body);
    return all;
  };
  const std::string stream =
      "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n6\r\n{}\n\n{\"\r\n8\r\na\":1}\n{}\r\n0\r\n\r\n";
  CHECK(lines_of({stream}) == std::vector<std::string>{"{}", "", "{\"a\":1}", "then {}"});
  test::check_any_cut(stream, lines_of);
}

TEST_CASE("answer reader: takes answers apart, and says which is the last") {
  CHECK(outcome_of({"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nhi\r\n0\r\n\r\nHTTP/1.0 200 OK\r\nETag: "
                    "\"7\"\r\n\r\nto the end"}) == std::vector<std::string>{"200  hi", "200 \"7\" to the end (last)"});
}

}  // namespace http_client_tests
