#include "protocols/rest/batch_endpoint.hpp"

#include <algorithm>
#include <vector>

#include "tests/protocols/rest/coupon_fixture.hpp"

namespace rest_tests {

using namespace bv;
using namespace bv::rest;
using namespace bv::rest::test;

namespace {

raw_answer send(const coupon_server& s, std::string_view lines) {
  return s.ask("POST", "/api/commands", "X-User-Id: ann\r\nContent-Type: application/x-ndjson\r\n", lines);
}

std::vector<std::string> lines_of(std::string text) {
  std::vector<std::string> all;
  for (; !text.empty(); text.erase(0, all.back().size() + 1)) all.push_back(text.substr(0, text.find('\n')));
  return all;
}

std::string issue_line(const std::string& coupon) {
  return R"({"entity":"coupon/)" + coupon + R"(","command":"issue","body":{"percent":10}})" + "\n";
}

}  // namespace

TEST_CASE("batch: each command has an answer of its own, in the same order") {
  coupon_server s;
  const auto answer = send(s, issue_line("c1") + "\n" +  // an empty line is none
                                  R"({"entity":"coupon/c1","command":"redeem","id":"k1","body":{"order":"o1"}})"
                                  "\n"  //
                                  R"({"entity":"coupon/c9","command":"redeem","body":{"order":"o1"}})"
                                  "\n"  //
                                  R"({"entity":"coupon_book/ann","command":"keep","body":{"coupon":"c1"}})");
  CHECK(answer.status == 200);
  CHECK(answer.field("Content-Type") == "application/x-ndjson");
  const auto lines = lines_of(answer.body);
  REQUIRE(lines.size() == 4);
  CHECK(
      lines[0] ==
      R"({"status":200,"type":"coupon","id":"c1","version":1,"events":["promo.coupon.issued.v1"],"location":"/api/coupons/c1"})");
  CHECK(lines[1].starts_with(
      R"({"status":200,"type":"coupon","id":"c1","version":2,"events":["promo.coupon.redeemed.v1"],"redemptionId":")"));
  CHECK(lines[2].find(R"("code":"coupon_unknown")") != std::string::npos);
  CHECK(lines[2].find(R"("status":404)") != std::string::npos);
  CHECK(lines[3].find(R"("id":"ann")") != std::string::npos);
}

TEST_CASE("batch: a command that comes again under its id happened once") {
  coupon_server s;
  REQUIRE(lines_of(send(s, issue_line("c1")).body).size() == 1);
  const std::string line = R"({"entity":"coupon/c1","command":"redeem","id":"k1","body":{"order":"o1"}})";
  CHECK(holds(send(s, line), R"("version":2)"));
  CHECK(holds(send(s, line), R"("version":2)"));
  CHECK(s.node.last_request().command_id == "http/ann/k1");
  CHECK(holds(s.ask("GET", "/api/coupons/c1"), R"("orders":["o1"])"));
}

TEST_CASE("batch: an id of one's own acts once, whatever the line's id is") {
  coupon_server s;
  const auto redeem = [](std::string_view order, std::string_view key) {
    return R"({"entity":"coupon/c1","command":"redeem","id":")" + std::string(key) +
           R"(","body":{"redemptionId":"mine","order":")" + std::string(order) + "\"}}\n";
  };
  const auto lines =
      lines_of(send(s, issue_line("c1") + redeem("o1", "k1") + redeem("o1", "k2") + redeem("o2", "k3")).body);
  REQUIRE(lines.size() == 4);
  CHECK(lines[1].ends_with(R"("redemptionId":"mine","location":"/api/coupons/c1/redemptions/mine"})"));
  CHECK(lines[2] == lines[1]);
  CHECK(lines[3].find(R"("code":"id_taken")") != std::string::npos);
}

TEST_CASE("batch: what is wrong with a line is said of that line") {
  coupon_server s;
  const std::vector<std::pair<std::string, std::string>> wrong{
      {"nonsense", "malformed_json"},
      {"[]", "wrong_type"},
      {R"({"entity":"coupon/c1","command":"issue","colour":"red"})", "unknown_field"},
      {R"({"entity":"coupon/c1","command":7})", "wrong_type"},
      {R"({"entity":"coupon/c1"})", "missing_field"},
      {R"({"command":"issue"})", "missing_field"},
      {R"({"entity":"voucher/c1","command":"issue"})", "unknown_type"},
      {R"({"entity":"coupon","command":"issue"})", "bad_address"},
      {R"({"entity":"coupon/c1","command":"burn"})", "unknown_command"},
      {R"({"entity":"coupon/c1","command":"expire"})", "unknown_command"},
      {R"({"entity":"coupon/c1","command":"issue","body":{"percent":91}})", "above_max"},
  };
  std::string all;
  for (const auto& [line, code] : wrong) all += line + "\n";
  const auto lines = lines_of(send(s, all + issue_line("c1")).body);
  REQUIRE(lines.size() == wrong.size() + 1);
  for (std::size_t i = 0; i < wrong.size(); ++i) {
    CAPTURE(wrong[i].first);
    CHECK_MESSAGE(lines[i].find("\"code\":\"" + wrong[i].second + "\"") != std::string::npos, lines[i]);
  }
  CHECK(lines.back().find(R"("version":1)") != std::string::npos);
}

TEST_CASE("batch: a problem names the line of the file, blank lines counted") {
  coupon_server s;
  const auto lines = lines_of(send(s, "\n" + issue_line("c1") + "\r\n  \n{\"entity\": x}\n" + issue_line("c1")).body);
  REQUIRE(lines.size() == 3);
  CHECK(lines[1].find(R"("path":"line 5, column 12 (byte )") != std::string::npos);
  CHECK(lines[1].ends_with(R"("line":5})"));
  CHECK(lines[2].ends_with(R"("line":6})"));  // what the entity refuses, too
}

TEST_CASE("batch: lines may end as old Macs wrote them") {
  coupon_server s;
  auto text = issue_line("c1") + "\n" + issue_line("c2");
  std::ranges::replace(text, '\n', '\r');
  const auto lines = lines_of(send(s, text + "{x").body);
  REQUIRE(lines.size() == 3);
  CHECK(lines[1].find(R"("id":"c2")") != std::string::npos);
  CHECK(lines[2].find(R"("line":4)") != std::string::npos);
}

TEST_CASE("batch: a byte-order mark is no part of the first line") {
  coupon_server s;
  const auto lines = lines_of(send(s, "\xef\xbb\xbf" + issue_line("c1") + issue_line("c2")).body);
  REQUIRE(lines.size() == 2);
  for (const auto& line : lines) CHECK(line.find(R"("version":1)") != std::string::npos);
  CHECK(holds(send(s, "\xef\xbb\xbf{x"), "line 1, column 2 (byte 4)"));
  const auto wide = send(s, std::string_view("\xff\xfe{\0\n\0", 6));
  CHECK(wide.status == 400);
  CHECK(holds(wide, "UTF-16"));
}

TEST_CASE("batch: members that are null count as left out") {
  coupon_server s;
  CHECK(holds(send(s, R"({"entity":"coupon/c1","command":"issue","id":null,"body":{"percent":10,"text":null}})"),
              R"("version":1)"));
  CHECK(holds(send(s, R"({"entity":null,"command":"issue"})"), "missing_field"));
}

TEST_CASE("batch: whoever lets curl join the lines is told how not to") {
  coupon_server s;
  const std::string line = R"({"entity":"coupon/c1","command":"issue","body":{"percent":10}})";
  CHECK(holds(send(s, line + line), "--data-binary"));
  CHECK_FALSE(holds(send(s, line + "x"), "--data-binary"));
  CHECK(s.ask("GET", "/api/coupons/c1").status == 404);
}

TEST_CASE("batch: there are limits, and nothing of a request beyond them happens") {
  coupon_server s;
  std::string all;
  for (std::size_t i = 0; i < batch_commands_max; ++i) all += issue_line("c" + std::to_string(i));
  CHECK(send(s, all + issue_line("more")).status == 413);
  CHECK(s.ask("GET", "/api/coupons/c0").status == 404);
  CHECK(lines_of(send(s, all).body).size() == batch_commands_max);
  CHECK(s.ask("GET", "/api/coupons/c7999").status == 200);
  CHECK(send(s, "\n\n").status == 400);
  CHECK(s.ask("POST", "/api/commands", "", R"({"entity":"coupon/x"})").status == 415);
}

}  // namespace rest_tests
