// Schedules on a real node in virtual time.
// covers: sagas/engine/schedules/aggregate.cpp sagas/engine/schedules/decide.cpp sagas/engine/schedules/evolve.cpp
// covers: sagas/engine/schedules/installer.cpp sagas/engine/schedules/list.cpp sagas/engine/schedules/settings.cpp
// covers: sagas/engine/schedules/starter.cpp
#include <doctest/doctest.h>

#include <algorithm>
#include <bitvelocity/schedule.hpp>

#include "base/schema/sagas/schedule_list.hpp"
#include "runtime/upgrading.hpp"
#include "sagas/engine/schedules/decide.hpp"
#include "tests/runtime/no_facts.hpp"
#include "tests/sagas/hand_run_node.hpp"

namespace bv::sagas::schedule {
namespace {

using namespace std::chrono_literals;

/// A saga whose input is its JSON text. It waits for the signal "go", unless its name is "quick".
definition json_saga(const std::string& name) {
  definition saga;
  saga.name = name;
  saga.deadline = {};
  saga.steps.push_back({.name = "work", .acts = {}, .signal = name == "quick" ? "" : "go"});
  saga.decode_input = [](bytes_view) { return result<saga_input>(std::make_shared<int>()); };
  saga.input_from_json = [](std::string_view json) -> result<bytes> {
    if (json.find("surplus") != json.npos) return failure(error_kind::invalid, "unknown_field", "no such field");
    return bytes(json);
  };
  return saga;
}

std::vector<domain> code_with(const std::vector<declaration>& declared,
                              const std::vector<std::string>& sagas = {"quick", "slow"}) {
  std::vector<domain> code{domain("jobs")};
  for (const auto& name : sagas) code[0].definitions.push_back(json_saga(name));
  code[0].schedules = declared;
  return code;
}

/// The clock begins at 2019-12-20T00:00:00Z.
class scheduled_node {
 public:
  explicit scheduled_node(const std::vector<domain>& code = code_with({})) { start(code); }
  ~scheduled_node() { stop(); }
  scheduled_node(const scheduled_node&) = delete;
  scheduled_node& operator=(const scheduled_node&) = delete;

  void restart(duration outage, const std::vector<domain>& code = code_with({})) {
    stop();
    move_clock(outage);
    start(code);
    pass(5s);
  }

  void pass(duration span) {
    const auto end = passed_ + span;
    while (passed_ < end) move_clock(std::clamp(actors_.next_due().value_or(end), passed_, end) - passed_);
  }

  result<runtime::receipt> send(const call& cmd) {
    std::optional<result<runtime::receipt>> response;
    node_->entities().ask(to_request(cmd, "default", {}, {.source = runtime::origin::saga}),
                          [&](result<runtime::receipt> received) { response = std::move(received); });
    run();
    return response.value();
  }
  template <class Command>
  std::string error_of(Command cmd) {
    const auto response = send(to<contract>("job", std::move(cmd)));
    return response ? "" : response.error().code;
  }
  void set(const declaration& wanted) { REQUIRE(send(set_schedule(wanted))); }
  void finish(const std::string& run_id) { REQUIRE(send(to<run::contract>(run_id, run::receive{"go", ""}))); }

  template <class Contract = contract>
  typename Contract::state_type read(const std::string& id = "job") {
    typename Contract::state_type found;
    node_->entities().view({.entity = entity_key::trusted("default", Contract::reflection().name(), id)},
                           [&](const result<runtime::entity_view>& view) { CHECK(decode(view.value().state, found)); });
    run();
    return found;
  }

  /// The recent outcomes of the schedule "job", oldest first: "started 01:00, skipped 02:00".
  std::string history() {
    std::string text;
    for (const auto& item : read().recent)
      text.insert(0, std::string(to_string(item.outcome)) + " " + to_rfc3339(item.scheduled_at).substr(11, 5) +
                         (text.empty() ? "" : ", "));
    return text;
  }

  schedule_list::bv_schedule_page list(const schedule_list::list_bv_schedules& query) {
    pass(1s);
    schedule_list::bv_schedule_page page;
    CHECK(decode(make_list_query(node_->projection_of(list_name))->answer(encode(query), {}, "default").value(), page));
    return page;
  }

  std::uint64_t batches_written() {
    return store_.log->bounds(storage::shard_id{0}).last.value + store_.log->bounds(storage::shard_id{1}).last.value;
  }

  test::told_clock clock;
  std::optional<application> hosted;
  std::string log;
  runtime::settings node_settings;

 private:
  void start(const std::vector<domain>& code) {
    hosted.emplace(code, std::vector<std::shared_ptr<downstream>>{},
                   [this](const runtime::note& line) { log.append(line.message).append("\n"); });
    store_ = storage::open_memory_store(disk_).value();
    runtime::node_options options{.shards = 2, .notes = [](const runtime::note&) {}, .settings = node_settings};
    hosted->register_with(options);
    node_.emplace(actors_.system(), store_, clock, std::move(options));
    node_->start([](const result<void>&) {});
    run();
    REQUIRE(node_->ready());
  }
  void stop() {
    node_->stop([] {});
    run();
    node_.reset();
    CHECK(store_.close());
  }
  void run() {
    while (actors_.run_one()) {
    }
  }
  void move_clock(duration span) {
    clock.advance(span);
    actors_.pass_to(passed_ += span);
    run();
  }

  storage::memory_disk disk_{2};
  sim::actor_turns actors_{1, false};
  storage::store store_;
  std::optional<runtime::node> node_;
  duration passed_{};
};

declaration every_minute(const char* saga, overlap_policy overlap = {}, missed_policy missed = {}) {
  return {.name = "job", .rule = "* * * * *", .saga = saga, .overlap = overlap, .missed = missed};
}
declaration hourly(missed_policy missed = {}) {
  return {.name = "job", .rule = "@hourly", .saga = "quick", .missed = missed};
}

TEST_CASE("schedule: an update of the zone's offset neither repeats nor loses a time") {
  const auto key = entity_key::trusted("default", "bv_schedule", "job");
  const test::no_facts facts;
  // Planned for 09:00 UTC. The other zones stand for the same one after the update.
  for (const auto& [zone, later_time] : {std::pair{"Etc/GMT+1", "10:00"}, {"Etc/GMT-1", "08:00"}})
    for (const auto policy : {missed_policy::latest, missed_policy::skip, missed_policy::all}) {
      state job;
      job.settings = settings_of({.name = "job", .rule = "0 9 1 * *", .zone = zone, .saga = "quick", .missed = policy});
      job.handled_through = parse_rfc3339("2027-02-01T09:00:00Z").value();
      job.upcoming = {{parse_rfc3339("2027-03-01T09:00:00Z").value()}};
      std::string times;
      for (int round = 0; round < 2; ++round) {
        const auto events = decide({}, job, tick{}, {next_due(job), key, 1, "", "", 0, facts}).value();
        for (const auto& happened : events)
          if (const auto* fact = std::get_if<queued>(&happened))
            times += to_rfc3339(fact->due.scheduled_at).substr(5, 11);
      }
      CHECK(times == std::string("03-01T09:0004-01T") + later_time);
      CHECK(job.counts.missed == 0);
    }
}

}  // namespace

TEST_CASE("schedules: a run has its scheduled time in its ID and its input, also if it is late or triggered") {
  scheduled_node node;
  node.set({.name = "job",
            .rule = "0 9 1 * *",
            .zone = "Europe/Berlin",
            .saga = "quick",
            .input = R"( {"plan": 1})",
            .time_field = "period"});
  CHECK(to_rfc3339(node.read().upcoming.at(3).at) == "2020-04-01T07:00:00Z");
  CHECK(bv::next_time("0 9 1 * *", "Europe/Berlin", node.clock.now()) == node.read().upcoming.at(0).at);
  node.restart(20 * 24h);
  const auto late = node.read<run::contract>("quick-job-20200101T080000Z");
  CHECK(late.status == run::status::completed);
  CHECK(late.input == R"( {"period":"2020-01-01T08:00:00Z","plan": 1})");
  CHECK(node.error_of(trigger{parse_rfc3339("2019-12-01T08:00:00Z").value()}).empty());
  CHECK(node.read<run::contract>("quick-job-20191201T080000Z-manual1").input.find("2019-12-01T08") != bytes::npos);

  const std::string long_id(128, 'x');
  node.set({.name = long_id, .rule = "every second", .saga = "quick", .time_field = "period"});
  node.pass(1s);
  const auto run_id = node.read(long_id).recent.at(0).run_id;
  CHECK(run_id.ends_with("-20200109T000006Z"));
  CHECK(node.read<run::contract>(run_id).input == R"({"period":"2020-01-09T00:00:06Z"})");
}

TEST_CASE("schedules: the missed policy decides which times of an outage run") {
  const auto after_outage = [](declaration wanted, duration outage) {
    scheduled_node node;
    wanted.catch_up_max = 3;
    node.set(wanted);
    node.restart(outage);
    node.restart(1s);
    return node.history() + "; " + std::to_string(node.read().counts.missed);
  };
  CHECK(after_outage(hourly(missed_policy::latest), 330min) == "missed 01:00, started 05:00; 4");
  CHECK(after_outage(hourly(missed_policy::skip), 330min) == "missed 01:00; 5");
  CHECK(after_outage(hourly(missed_policy::skip), 5h + 30s) == "missed 01:00, started 05:00; 4");
  CHECK(after_outage(hourly(missed_policy::all), 330min) ==
        "missed 01:00, started 03:00, started 04:00, started 05:00; 2");
  // kubernetes/kubernetes 42649: after 100 missed times, a job never ran again.
  CHECK(after_outage(every_minute("quick"), 365 * 24h) == "missed 00:01, started 00:00; 525599");
}

TEST_CASE("schedules: the overlap policy decides about times during an unfinished run") {
  scheduled_node node;
  const std::string first = "slow-job-20191220T000100Z";
  const auto run_with = [&](overlap_policy policy) {
    node.set(every_minute("slow", policy));
    node.pass(190s);
  };
  SUBCASE("skip") {
    run_with(overlap_policy::skip);
    CHECK(node.hosted->schedules().skipped.value() == 2);
    CHECK(node.log.find("skipped the run for 2019-12-20T00:03:00Z: the run " + first) != std::string::npos);
    node.finish(first);
    node.pass(1min);
    CHECK(node.history() == "started 00:01, skipped 00:02, skipped 00:03, started 00:04");
  }
  SUBCASE("queue") {
    run_with(overlap_policy::queue);
    node.restart(1s);
    CHECK(node.read().queue.size() == 2);
    node.finish(first);
    node.pass(11s);
    CHECK(node.history() == "started 00:01, started 00:02");
    node.pass(101min);
    CHECK(node.read().queue.size() == queue_max);
    CHECK(node.read().recent.front().reason == "the queue was full");
    CHECK(node.error_of(trigger{}) == "schedule_queue_full");
    CHECK(node.error_of(pause{}).empty());
    CHECK(node.read().queue.empty());
    CHECK(node.read().recent.size() == recent_max);
  }
  SUBCASE("allow") {
    run_with(overlap_policy::allow);
    CHECK(node.history() == "started 00:01, started 00:02, started 00:03");
    CHECK(node.read<run::contract>(first).status == run::status::running);
  }
  SUBCASE("replace") {
    run_with(overlap_policy::replace);
    CHECK(node.history() == "started 00:01, started 00:02, started 00:03");
    CHECK(node.read<run::contract>(first).status == run::status::cancelled);
  }
  SUBCASE("missed times run one after the other, although the policy is skip") {
    node.set(every_minute("slow", overlap_policy::skip, missed_policy::all));
    node.restart(150s);
    node.pass(30s);
    node.finish(first);
    node.pass(11s);
    CHECK(node.history() == "started 00:01, skipped 00:03, started 00:02");
  }
}

// kubernetes/kubernetes 45825 and 63371: a pause stopped a job forever, and a new rule fired for the past.
TEST_CASE("schedules: neither a pause nor a new rule makes up past times") {
  scheduled_node node;
  node.set(hourly(missed_policy::all));
  CHECK(node.error_of(pause{"audit"}).empty());
  CHECK(node.error_of(trigger{}).empty());
  node.restart(200h);
  CHECK(node.read().pause_reason == "audit");
  CHECK(node.error_of(resume{}).empty());
  node.pass(40min);
  node.set({.name = "job", .rule = "30,45 * * * *", .saga = "quick", .missed = missed_policy::all});
  node.pass(10min);
  CHECK(node.history() == "started 00:00, started 08:45");
}

TEST_CASE("schedules: a clock that is set back repeats no time, not even for a new schedule of that name") {
  scheduled_node node;
  node.set(every_minute("quick"));
  node.pass(130s);
  CHECK(node.send(remove_schedule("job")));
  CHECK(node.error_of(pause{}) == "schedule_unknown");
  CHECK(node.send(remove_schedule("job")));
  node.clock.advance(-2min);
  node.set(every_minute("quick"));
  node.pass(3min);
  CHECK(node.history() == "started 00:03");
}

TEST_CASE("schedules: a start waits for its saga to be deployed, and then fails visibly") {
  scheduled_node node;
  node.set(hourly());
  node.restart(1h, code_with({}, {}));
  CHECK(node.history().empty());
  node.restart(1min);
  node.restart(1h, code_with({}, {}));
  node.pass(6min);
  CHECK(node.history() == "started 01:00, failed 02:00");
  CHECK(node.hosted->schedules().failed.value() == 1);
  CHECK(node.log.find("there is no saga 'quick'") != std::string::npos);
}

TEST_CASE("schedules: invalid settings are rejected from a command and in a declaration") {
  scheduled_node node;
  const std::pair<declaration, const char*> cases[] = {
      {{"job", "0 0 30 2 *", "", "quick"}, "schedule_rule_invalid"},
      {{"job", "@daily", "Mars/Olympus", "quick"}, "schedule_zone_unknown"},
      {{"job", "@daily", "", "absent"}, "schedule_saga_unknown"},
      {{"job", "@daily", "", "quick", "{"}, "schedule_input_invalid"},
      {{"job", "@daily", "", "quick", "[]", "at"}, "schedule_input_invalid"},
      {{"job", "@daily", "", "quick", R"({"at": 1})", "at"}, "schedule_input_invalid"},
      {{"job", "@daily", "", "quick", "", "surplus"}, "schedule_input_invalid"},
      {{.name = "job", .rule = "@daily", .saga = "quick", .catch_up_max = 0}, "below_min"},
  };
  for (const auto& [wanted, code] : cases) {
    CHECK(node.error_of(settings_of(wanted)) == code);
    const auto checked = check_schedules(code_with({wanted}));
    REQUIRE_FALSE(checked);
    CHECK(checked.error().code == code);
    CHECK(checked.error().message.starts_with("schedule 'job', "));
  }
  CHECK(check_schedules(code_with({{"a job", "@daily", "", "quick"}})).error().code == "schedule_name_invalid");
  CHECK(check_schedules(code_with({hourly(), hourly()})).error().code == "name_taken");
  CHECK(parse_overlap_policy("replace") == overlap_policy::replace);
  CHECK(parse_missed_policy("some").error().message == "'some' is not one of latest, skip, all");
  node.restart(1h);
  CHECK(node.batches_written() == 0);
}

TEST_CASE("schedules: declarations are installed, updated and removed at startup") {
  scheduled_node node(code_with({hourly()}));
  CHECK(node.read().declared);
  CHECK(node.error_of(settings_of(hourly())) == "schedule_declared");
  CHECK(node.error_of(remove{}) == "schedule_declared");
  SUBCASE("the same code writes nothing") {
    const auto before = node.batches_written();
    node.restart(1min, code_with({hourly()}));
    CHECK(node.batches_written() == before);
  }
  SUBCASE("a time that passed during the deployment runs the new code") {
    node.restart(70min, code_with({{"job", "5 * * * *", "", "slow"}}, {"slow"}));
    CHECK(node.history() == "started 01:00");
    CHECK(node.read().recent.at(0).run_id.starts_with("slow-"));
  }
  SUBCASE("a removed declaration starts nothing, and other schedules stay") {
    node.set({"other", "@yearly", "", "quick"});
    node.restart(70min);
    CHECK(node.read().removed);
    CHECK(node.history() == "skipped 01:00");
    CHECK(node.list({}).items.at(0).id == "other");
  }
  SUBCASE("a pause outlasts changes, and a node with older code") {
    CHECK(node.error_of(pause{}).empty());
    node.restart(1min);
    node.restart(2h, code_with({every_minute("quick")}));
    node.pass(2min);
    CHECK(node.read().paused);
    CHECK(node.history().empty());
  }
  SUBCASE("a short absence loses no time, and a long one is not made up") {
    node.restart(55min);
    node.restart(10min, code_with({hourly()}));
    node.restart(1min);
    node.restart(3h, code_with({hourly()}));
    CHECK(node.history() == "started 01:00");
  }
}

TEST_CASE("schedules: nothing is stored while the cluster has nodes of an earlier release") {
  scheduled_node node;
  node.node_settings[std::string(runtime::feature_level_row)] = "5";
  node.restart(1s, code_with({hourly()}));
  CHECK(node.error_of(settings_of(hourly())) == "cluster_upgrading");
  node.pass(1min);
  CHECK(node.batches_written() == 0);
  CHECK(node.log.find("still waiting to install") != std::string::npos);
}

TEST_CASE("schedules: the list is paged by ID and filtered by prefix") {
  scheduled_node node;
  for (const auto* id : {"b2", "a", "b1", "b3", "c"}) node.set({id, "@daily", "", "quick"});
  CHECK(node.send(remove_schedule("b2")));
  const auto first = node.list({.prefix = "b", .limit = 1});
  const auto second = node.list({.prefix = "b", .limit = 1, .cursor = first.next_cursor});
  CHECK(first.items.at(0).id == "b1");
  CHECK(to_rfc3339(first.items.at(0).next_at) == "2019-12-21T00:00:00Z");
  CHECK(second.items.at(0).id == "b3");
  CHECK_FALSE(second.next_cursor);
}

}  // namespace bv::sagas::schedule
