// covers: tools/server/node/doctor/advice.cpp, tools/server/node/doctor/node_facts.cpp
#include "tools/server/node/doctor/diagnosis.hpp"

#include <doctest/doctest.h>

#include <functional>

#include "tools/server/node/doctor/advice.hpp"

namespace bv::tools::doctor::diagnosis_tests {

using namespace std::chrono_literals;
using std::chrono::days;

constexpr timestamp now = timestamp{} + days{20'000};

/// The healthy nodes a, b and c with one shard. Only b has made a backup.
struct deployment {
  deployment_facts facts{.now = now};
  runtime::membership::view view{.version = 1, .state = {.cluster = 7, .replicas = 3}};
  limits thresholds;

  deployment() {
    view.state.shards.push_back({.voters = {1, 2, 3}});
    facts.cluster.shards.push_back({.leader = runtime::node_id{1}});
    for (const char* name : {"a", "b", "c"}) {
      const runtime::node_id id{facts.nodes.size() + 1};
      view.state.nodes.push_back({.id = id.value, .name = name});
      shard().followers.push_back({.node = id, .votes = true});
      facts.cluster.nodes.push_back({.node = id, .name = name, .reached = true, .answers = true, .tells = true});
      facts.nodes[id] = {.disk_bytes = 1000, .disk_free_bytes = 140, .disk_growth_bytes_per_day = 10};
    }
    b().local_backup = now - 26h;
  }
  node_facts& b() { return facts.nodes.at(runtime::node_id{2}); }
  runtime::peer_status& peer_b() { return facts.cluster.nodes[1]; }
  runtime::shard_status& shard() { return facts.cluster.shards[0]; }
  runtime::peer_status& drop_facts_of_b(bool answers) {
    facts.nodes.erase(runtime::node_id{2});
    peer_b().answers = peer_b().tells = answers;
    return peer_b();
  }

  /// Findings as `code@node`, then skipped checks as `?check`.
  std::string summary() {
    facts.cluster.members = std::make_shared<const runtime::membership::view>(view);
    const auto outcome = diagnose(facts, thresholds);
    std::string text;
    for (const auto& found : outcome.findings) {
      CHECK_FALSE(found.message.empty());
      CHECK((found.remedy == advice_for("").remedy) == (found.code == "future_code"));
      text += " " + found.code;
      for (const auto& node : found.nodes) text += "@" + node;
    }
    for (const auto& skipped : outcome.unchecked) text += " ?" + skipped.check;
    return text.erase(0, 1);
  }
};

TEST_CASE("doctor: each danger has one finding, and a value at its threshold has none") {
  deployment it;
  const std::vector<std::pair<std::string, std::function<void()>>> cases{
      {"", [] {}},
      {"too_few_voters", [&] { it.view.state.replicas = 1; }},
      {"too_few_voters", [&] { it.view.state.replicas = 5; }},
      {"too_few_voters", [&] { it.shard().followers[1].votes = false; }},
      {"", [&] { it.shard().followers.clear(); }},
      {"shard_without_leader", [&] { it.shard().leader = {}; }},
      {"member_behind@b", [&] { it.shard().followers[1].entries_behind = 10'001; }},
      {"member_unreachable@b ?node ?backup", [&] { it.drop_facts_of_b(false); }},
      {"?node ?backup", [&] { it.drop_facts_of_b(true); }},
      {"member_slow@b ?node ?backup", [&] { it.drop_facts_of_b(true).facts = "pending"; }},
      {"no_recent_backup", [&] { it.drop_facts_of_b(false).standing = runtime::members::standing::parting; }},
      {"replica_diverged@b", [&] { it.peer_b().unready_code = "replica_diverged"; }},
      {"future_code@b", [&] { it.b().conditions.push_back({"future_code"}); }},
      {"", [&] { it.b().clock_offset = 1s; }},
      {"clock_offset@b", [&] { it.b().clock_offset = -1001ms; }},
      {"no_recent_backup", [&] { it.thresholds.backup_hours = 25; }},
      {"no_recent_backup", [&] { it.b().local_backup = now + days{200}; }},
      {"", [&] { std::swap(it.b().local_backup, it.b().bucket_backup); }},
      {"", [&] { it.b().certificates_end["tls"] = now + days{14}; }},
      {"certificate_expiring@b", [&] { it.b().certificates_end["tls"] = now + days{13}; }},
      {"authority_expiring@b", [&] { it.b().certificates_end["cluster_authority"] = now - 1s; }},
      {"disk_full_soon@b", [&] { it.b().disk_growth_bytes_per_day = 11; }},
      {"disk_full_soon@a@b@c", [&] { it.thresholds.disk_days = 15; }},
      {"disk_nearly_full@b", [&] { it.b().disk_free_bytes = 99; }},
      {"", [&] { it.b().disk_growth_bytes_per_day = -500; }},
      {"?disk_growth", [&] { it.b().disk_growth_bytes_per_day.reset(); }},
      {"?disk", [&] { it.b().disk_bytes = 0; }},
      {"", [&] { it.b().key_states["AB"] = "unused"; }},
      {"old_key_in_use@b", [&] { it.b().key_states["AB"] = "old"; }},
      {"encryption_key_unknown@b", [&] { it.b().key_states["AB"] = "missing"; }},
      {"mail_not_encrypted@b", [&] { it.b().key_states[""] = "clear"; }},
  };
  for (std::size_t row = 0; row < cases.size(); ++row) {
    CAPTURE(row);
    it = deployment();
    cases[row].second();
    CHECK(it.summary() == cases[row].first);
  }
}

TEST_CASE_FIXTURE(deployment, "doctor: a skewed clock is reported once") {
  b().clock_offset = 1h;
  b().conditions = {{"clock_skewed", "an hour ahead"}, {"clock_skewed"}};
  CHECK(summary() == "clock_skewed@b");
  peer_b().unready_code = "clock_skewed";
  CHECK(summary() == "clock_skewed@b");
}

TEST_CASE_FIXTURE(deployment, "doctor: a follower region does not need its own backup") {
  b().local_backup = {};
  facts.is_passive = true;
  CHECK(summary() == "?backup");
}

TEST_CASE("doctor: facts survive their encoding, and no truncated encoding is accepted") {
  const node_facts facts{.conditions = {{"setting_ignored", "caf\xe9.toml"}},
                         .unchecked = {{"clock", "no peer"}},
                         .clock_offset = -3s,
                         .local_backup = now,
                         .bucket_backup = now - 1h,
                         .certificates_end = {{"tls", now + 1h}},
                         .disk_bytes = 9,
                         .disk_free_bytes = 4,
                         .disk_growth_bytes_per_day = -2,
                         .key_states = {{"AB", "old"}}};
  const auto encoded = encode_facts(facts);
  CHECK((decode_facts(encoded) == facts));
  CHECK((decode_facts(encode_facts({})) == node_facts{}));
  CHECK((decode_facts(R"({"later":1,)" + encoded.substr(1)) == facts));
  CHECK_FALSE(decode_facts("{}"));
  for (std::size_t size = 0; size < encoded.size(); ++size) CHECK_FALSE(decode_facts(encoded.substr(0, size)));
}

}  // namespace bv::tools::doctor::diagnosis_tests
