#include "sim/explore/findings.hpp"

#include <doctest/doctest.h>

#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <string>
#include <vector>

#include "base/text/text_file.hpp"
#include "sim/explore/report.hpp"
#include "sim/hunt/run_folder.hpp"
#include "sim/hunt/shrink.hpp"
#include "tests/sim/explore/small_search.hpp"

namespace bv::sim::explorer {

TEST_CASE("findings: a signature has no IDs, numbers or lists, and tells assertions apart") {
  const auto signature = [](const char* name, const char* what) { return signature_of({name, what, {}}); };
  CHECK(signature("log_sound", "n1 cart/ada (c-17): offset 5, not [4, 6].") == "log_sound: offset not");
  CHECK(signature("answered", "no response: client a-1, n2") ==
        signature("answered", "no response: client b-7, client b-8, n1, n3"));
  CHECK(signature("settles", "not settled: a node is down (n1, n2) [also: a client has not finished (eve)]") ==
        "settles: not settled a node is down");
  CHECK(signature("crashes", "the run died (signal 6): noise\na.cpp:3: broken invariant: terms grow (a < b)\n") ==
        "crashes: broken invariant terms grow");
  CHECK(signature("crashes", "the run died (signal 11): noise") == "crashes: the run died");
}

TEST_CASE("findings: the message says what ended a process, and the signature does not") {
  const auto ended_by = [](int signal) {
    child_end end;
    end.signal = signal;
    end.out_of_time = signal != SIGKILL;
    return violation_of_process(end).value_or(violation{});
  };
  CHECK(ended_by(SIGKILL).what == "the run died (signal 9, from another process or for lack of memory)");
  CHECK(signature_of(ended_by(SIGKILL)) == "crashes: the run died");
  CHECK(ended_by(SIGALRM).what.ends_with("limit of real time)"));
  CHECK(signature_of(ended_by(SIGALRM)) == signature_of(ended_by(SIGXCPU)));
}

TEST_CASE("findings: a signature keeps the words of every script") {
  const auto signature = [](const char* what) { return signature_of({"small", what, {}}); };
  CHECK(signature("ячейка 7 переполнена") == "small: ячейка переполнена");
  CHECK(signature("余额为-5") == "small: 余额为");
  CHECK(signature("Größe \xc3 zu groß 📦\xf0\x9f") == "small: Größe zu groß 📦");
}

TEST_CASE("findings: equal signatures are one finding, and an invariant has a limited number") {
  std::vector<finding> findings;
  const plan failing{};
  CHECK(add_violation(findings, {"sound", "n1 is wrong \xff", {}}, failing) != nullptr);
  CHECK(add_violation(findings, {"sound", "n2 is wrong", {}}, failing) == nullptr);
  CHECK(findings[0].count == 2);
  CHECK(findings[0].what == "n1 is wrong ?");
  for (const char* what : {"a", "b", "c", "d", "e", "f"}) add_violation(findings, {"sound", what, {}}, failing);
  CHECK(findings.size() == findings_per_invariant_max);
  CHECK(findings.back().count == 3);
  CHECK(add_violation(findings, {"other", "a", {}}, failing) != nullptr);
}

TEST_CASE("findings: the file of a finding is replayed and shrunk, unless it does not fail") {
  const run_folder folder("");
  auto failing = sim::draw(one_item("[[fault]]\ndo = \"pause\"\nat = \"1s\"\nlasts = \"1s\"\n"), 1);
  std::vector<finding> findings;
  auto& found = *add_violation(findings, {"runaway", "too many steps", {}}, failing);
  const auto never = [] { return false; };
  REQUIRE(write_finding(found, folder.path()).has_value());
  REQUIRE(shrink_finding(found, {}, never, never).has_value());
  CHECK_FALSE(found.reproduced);
  CHECK(size_of(found.failing) == found.size);

  campaign_options crashing;
  crashing.prepare = [] { std::_Exit(3); };
  found.invariant = "crashes";
  found.signature = "crashes: the run died";
  REQUIRE(write_finding(found, folder.path()).has_value());
  const auto first_file = found.file;
  REQUIRE(write_finding(found, folder.path()).has_value());
  CHECK(std::filesystem::exists(first_file));
  CHECK(found.file.ends_with("-2.toml"));
  REQUIRE(shrink_finding(found, crashing, never, never).has_value());
  CHECK(found.reproduced);
  CHECK(found.what.starts_with("the run died"));
  const auto file = required(read_scenario(required(read_text_file(found.file, 1U << 20U)), found.file, hosted()));
  CHECK(file.expected.violation == "crashes");
  CHECK(size_of(sim::draw(file, file.seeds.first)) == 0);
}

TEST_CASE("findings: another violation of the same invariant does not count as the finding") {
  const run_folder folder("");
  std::vector<finding> findings;
  auto& found = *add_violation(findings, {"ends", "another message", {}}, sim::draw(one_item(), 1));
  REQUIRE(write_finding(found, folder.path()).has_value());
  campaign_options hanging;
  hanging.prepare = [] { std::raise(SIGALRM); };
  const auto never = [] { return false; };
  REQUIRE(shrink_finding(found, hanging, never, never).has_value());
  CHECK_FALSE(found.reproduced);
}

TEST_CASE("report: it plots the coverage, lists unreached probes and escapes messages") {
  search_summary summary;
  summary.probe_runs = {{"election", 3}, {"a<b\x1b", 0}};
  summary.samples = {{0, 0, 0}, {1, 5, 1}, {2, 10, 1}};
  add_violation(summary.findings, {"sound", "<script>{}\x1b", {}}, plan());
  const auto page = render_report(summary, [](const finding&) { return std::string("bv sim run x.toml"); });
  for (const char* part : {"70,210 370,110 670,10", "<li>a&lt;b�</li>", "<th>election</th><td>3</td>",
                           "&lt;script&gt;{}�", "bv sim run x.toml"})
    CHECK_MESSAGE(page.find(part) != std::string::npos, std::string(part));
}

}  // namespace bv::sim::explorer
