#include <boost/json/parse.hpp>

#include "tests/tools/server/lua/interpreter/scripts.hpp"

namespace repl_session_tests {

using namespace bv;
using namespace bv::test;

namespace {

/// The string that a chunk returns, without the JSON quoting of `scripts`.
std::string text_of(scripts& session, const std::string& chunk) {
  const auto printed = session.run(chunk);
  return printed.starts_with('"') ? std::string(boost::json::parse(printed).as_string()) : printed;
}

}  // namespace

TEST_CASE("lua json: keys are sorted, and numbers, money and times keep their values") {
  scripts session;
  CHECK(text_of(session, "json.encode{z = 9007199254740993, a = {1.5, 4 / 2, false, json.null}, m = eur(2.5)}") ==
        R"({"a":[1.5,2,false,null],"m":{"currency":"EUR","minor":250},"z":9007199254740993})");
  CHECK(text_of(session, "json.encode{at '2027-01-01T08:00:00Z', minutes(2), {}, json.object()}") ==
        R"(["2027-01-01T08:00:00Z",120,[],{}])");
  CHECK(session.run(R"(json.decode('{"minor":250,"currency":"EUR"}') == eur(2.5))") == "true");
  CHECK(
      session.run(R"(local v = json.decode('{"a":null,"b":[null,18446744073709551615]}') return v.a, #v.b, v.b[2])") ==
      R"(null 2 "18446744073709551615")");
}

TEST_CASE("lua json: generated documents survive decoding and encoding") {
  scripts session;
  CHECK(session.run(R"lua(
    math.randomseed(41)
    local function draw(depth)
      local kind = math.random(depth < 4 and 7 or 5)
      if kind == 1 then return math.random(math.mininteger, math.maxinteger) end
      if kind == 2 then return math.random() * 10 ^ math.random(-20, 10) end
      if kind == 3 then return utf8.char(math.random(0, 0x7ff), math.random(0x10000, 0x10fff), 34, 92) end
      if kind == 4 then return math.random(2) == 1 end
      if kind == 5 then return usd(math.random(-99, 99)) end
      local value = kind == 6 and {} or json.object()
      for i = 1, math.random(0, 4) do value[kind == 6 and i or "k" .. math.random(99)] = draw(depth + 1) end
      return value
    end
    for _ = 1, 300 do
      local value = {draw(0)}
      local text = json.encode(value)
      expect(json.decode(text), value)
      expect(json.encode((json.decode(text))), text)
    end)lua") == "");
}

TEST_CASE("lua json: what JSON cannot express is an error, and bad text is a result") {
  scripts session;
  for (const std::string value : {"{1, a = 2}", "{[2] = 1}", "{[true] = 1}", "0 / 0", "print", "'\\xff'"})
    CHECK_MESSAGE(session.code("json.encode(" + value + ")") == "wrong_type", value);
  CHECK(session.code("local loop = {} loop.next = loop json.encode(loop)") == "wrong_type");
  CHECK(session.run("local value, message = json.decode('{') return value, message:sub(1, 14)") ==
        R"(null "malformed_json")");
}

TEST_CASE("lua dates: parts, text and the next time follow the zone") {
  scripts session;
  session.run("new_year = at '2026-12-31T23:30:05Z'");
  CHECK(text_of(session, "format_time(new_year, '%Y-%m-%d %H:%M:%S %u 100%%', 'Europe/Berlin')") ==
        "2027-01-01 00:30:05 5 100%");
  CHECK(session.run("time_parts(new_year).year, time_parts(new_year, 'Asia/Kolkata').hour") == "2026 5");
  CHECK(text_of(session, "tostring(next_time('0 9 1 * *', 'Europe/Berlin', at '2027-03-01T08:00:00Z'))") ==
        "2027-04-01T07:00:00Z");
  for (const std::string chunk : {"format_time(new_year, '%q')", "format_time(new_year, '%')",
                                  "time_parts(new_year, 'Mars/Base')", "next_time('0 9', nil, new_year)"})
    CHECK_MESSAGE(session.code(chunk) == "script_failed", chunk);
}

TEST_CASE("lua helpers: a script's own name takes precedence") {
  scripts session;
  CHECK(session.run("id_of_text('STRASSE') == id_of_text('Straße'), #id_of_text('')") == "true 64");
  session.run("json, schedules = 1, 2");
  CHECK(session.run("json + schedules") == "3");
  CHECK(session.run("help(start_saga)").find("start_saga(name, id") != std::string::npos);
}

}  // namespace repl_session_tests
