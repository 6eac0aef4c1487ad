#pragma once

#include <array>
#include <limits>
#include <span>

#include "sim/plan/crowd.hpp"
#include "sim/plan/plan.hpp"
#include "sim/plan/playbook.hpp"
#include "sim/plan/scenario/growth_format.hpp"
#include "sim/plan/scenario/saga_format.hpp"

// The format of scenario files, one function a table. What reads files (table_reader), writes them (table_writer) and
// lists their keys all follow these, so that none of them can know a key that another doesn't.
namespace bv::sim::format {

inline constexpr std::array<std::string_view, 2> tiers{"memory", "rocks"};
inline constexpr std::array<std::string_view, 3> write_moments{"before", "torn", "after"};
inline constexpr std::array<std::string_view, 4> unsynced_fates{"lost", "torn", "kept", "drawn"};
inline constexpr std::array<std::string_view, 4> behaviours{"approve", "decline", "fail", "hang"};
inline constexpr std::array<std::string_view, 3> region_commands{"promote", "switch", "rejoin"};
inline constexpr std::array<std::string_view, 2> wrong_configs{"alone", "other_member"};
inline constexpr std::array<std::string_view, 3> missing_files{"wal", "log", "identity"};
/// What `do` may say: the kinds in the order of fault_action, and "any", for another one each time (any_fault.hpp).
inline constexpr std::array<std::string_view, 21> fault_words{
    "crash",  "pause",        "disk_full",     "disk_error",    "slow_disk",   "bit_rot",     "clock",
    "link",   "processor",    "command",       "stop",          "backup",      "restore",     "outage",
    "region", "wrong_config", "old_directory", "missing_files", "wrong_clock", "second_copy", "any"};
inline constexpr std::size_t any_kind = fault_words.size() - 1;
inline constexpr std::span<const std::string_view, any_kind> fault_kinds(fault_words.data(), any_kind);
static_assert(fault_kinds.size() == std::variant_size_v<fault_action>);

inline constexpr std::int64_t count_max = 1'000'000'000;
inline constexpr duration any_time = duration::min();

template <class Fields>
void describe_percent(Fields& f, std::string_view key, std::uint32_t& percent) {
  f.number(key, percent, 0, 100);
}

/// [world]
template <class Fields>
void describe_world(Fields& f, plan& p) {
  f.number("nodes", p.where.nodes, 1, 64);
  f.number("founders", p.where.founders, 0, 64);
  f.number("replicas", p.where.replicas, 0, 7);
  f.flag("partial", p.where.partial);
  f.time("lost_after", p.where.lost_after);
  f.number("message_bytes_max", p.where.message_bytes_max, 1, count_max);
  f.number("uncommitted_max", p.where.uncommitted_max, 1, count_max);
  f.number("send_bytes_max", p.where.send_bytes_max, 1, count_max);
  f.number("shards", p.where.shards, 1, 1024);
  f.choice("tier", p.where.tier, tiers);
  f.flag("shuffle_turns", p.shuffle_turns);
  f.between("journal_write", p.journal_write);
  f.number("steps_max", p.steps_max, 1, std::numeric_limits<std::int64_t>::max());
  f.text("start", p.start);
  f.flag("reactions", p.reactions);
  describe_percent(f, "trace_percent", p.trace_percent);
  f.flag("link_streams", p.link_streams);
  f.flag("supervise_clocks", p.supervise_clocks);
}

/// [regions]
template <class Fields>
void describe(Fields& f, region_layout& regions) {
  f.number("west_nodes", regions.west_nodes, 0, 63);
  f.between("delay", regions.delay);
  f.flag("forward_writes", regions.forward_writes);
  describe_percent(f, "crash_percent", regions.crash_percent);
}

/// [limits]
template <class Fields>
void describe(Fields& f, runtime::limits& l) {
  f.number("in_flight_per_shard_max", l.in_flight_per_shard_max, 1, count_max);
  f.number("batches_in_flight_max", l.batches_in_flight_max, 1, count_max);
  f.number("early_batches_max", l.early_batches_max, 0, count_max);
  f.number("batch_size_bytes_max", l.batch_size_bytes_max, 1, count_max);
  f.number("live_entities_per_shard_max", l.live_entities_per_shard_max, 1, count_max);
  f.number("live_entities_bytes_max", l.live_entities_bytes_max, 1, std::int64_t{1} << 40);
  f.time("idle_before_passivation", l.idle_before_passivation);
  f.time("remember_for", l.remember_for);
  f.number("remembered_per_entity_max", l.remembered_per_entity_max, 1, count_max);
  f.time("default_deadline", l.default_deadline);
  f.time("projection_rest", l.projection_rest);
  f.time("projection_write_delay", l.projection_write_delay);
  f.number("projection_unwritten_rows_max", l.projection_unwritten_rows_max, 1, count_max);
  f.number("log_page_size_bytes_max", l.log_page_size_bytes_max, 1, count_max);
  f.number("overloaded_retry_after_ms", l.overloaded_retry_after_ms, 0, count_max);
  f.number("command_size_bytes_max", l.command_size_bytes_max, 1, count_max);
  f.number("command_id_size_bytes_max", l.command_id_size_bytes_max, 1, count_max);
  f.number("events_before_passivation_snapshot", l.events_before_passivation_snapshot, 1, count_max);
  f.number("batches_before_early_snapshot", l.batches_before_early_snapshot, 1, count_max);
  f.time("request_slice", l.request_slice);
}

/// [network], and part of a link fault
template <class Fields>
void describe(Fields& f, link_conditions& c) {
  f.between("delay", c.delay);
  describe_percent(f, "loss_percent", c.loss_percent);
  describe_percent(f, "duplicate_percent", c.duplicate_percent);
  f.flag("cut", c.cut);
}

/// [[clock]], and part of a clock fault
template <class Fields>
void describe(Fields& f, clock_setting& c) {
  f.time("ahead_by", c.ahead_by, any_time);
  f.number("drift_ppm", c.drift_ppm, -100'000, 100'000);
}

/// [processor]
template <class Fields>
void describe(Fields& f, sagas::mock_options& p) {
  f.seed("seed", p.seed);
  describe_percent(f, "approve_percent", p.approve_percent);
  describe_percent(f, "fail_percent", p.fail_percent);
  describe_percent(f, "hang_percent", p.hang_percent);
  describe_percent(f, "slow_percent", p.slow_percent);
  f.time("answer_after", p.answer_after);
  f.time("slow_answer_after", p.slow_answer_after);
  f.number("failures_before_answer", p.failures_before_answer, 0, count_max);
  f.flag("cents_decide", p.cents_decide);
}

/// [[service]]
template <class Fields>
void describe(Fields& f, service_response& r) {
  f.text("name", r.service);
  f.choice("behaviour", r.behaviour, behaviours);
  f.text("body", r.body);
  f.text("code", r.code);
  f.between("answer_after", r.answer_after);
  f.number("times", r.times, 1, count_max);
  f.text("method", r.method);
  f.text("path", r.path);
  f.text("key", r.key);
  f.number("status", r.status, 0, 599);
  f.texts("headers", r.headers);
  f.text("body_base64", r.body_base64);
  describe_percent(f, "fail_percent", r.fail_percent);
  describe_percent(f, "lost_percent", r.lost_percent);
  f.flag("callback", r.callback);
  f.between("callback_after", r.callback_after);
  f.text("callback_body", r.callback_body);
  f.flag("deduplicate", r.deduplicate);
  f.flag("conflict_in_progress", r.conflict_in_progress);
  f.time("timeout", r.timeout);
  f.number("requests_per_second", r.requests_per_second, 0, 1'000'000);
}

/// [[expect_calls]]
template <class Fields>
void describe(Fields& f, call_expectation& expected) {
  f.text("service", expected.service);
  f.text("method", expected.method);
  f.text("path", expected.path);
  f.text("body_contains", expected.body_contains);
  f.number("min", expected.min, 0, call_expectation::no_max);
  f.number("max", expected.max, 0, call_expectation::no_max);
  f.flag("distinct", expected.distinct);
}

/// [[history]]
template <class Fields>
void describe(Fields& f, stored_events& h) {
  f.text("entity", h.entity);
  f.number("after_version", h.after_version, 0, count_max);
  f.time("at", h.at);
  f.texts("events", h.events);
}

/// [[query]]
template <class Fields>
void describe(Fields& f, query_result& q) {
  f.text("name", q.query);
  f.text("result", q.json);
  f.text("code", q.code);
}

/// [retention]
template <class Fields>
void describe(Fields& f, short_log& l) {
  f.text("type", l.type);
  f.time("keep", l.keep);
  f.time("way_back", l.way_back);
  f.time("rest", l.rest);
}

/// [patience]
template <class Fields>
void describe(Fields& f, patience& p) {
  f.time("answer_within", p.answer_within);
  f.between("pause", p.pause);
  f.number("attempts_max", p.attempts_max, 1, count_max);
}

/// [phases]
template <class Fields>
void describe(Fields& f, phases& p) {
  f.time("warm_up", p.warm_up);
  f.time("chaos", p.chaos);
  f.time("settle_max", p.settle_max);
  f.time("linger", p.linger);
  f.flag("skip_idle", p.skip_idle);
  f.flag("skip_idle_eagerly", p.skip_idle_eagerly);
}

/// [[crowd]]
template <class Fields>
void describe(Fields& f, crowd& c) {
  f.text("type", c.type);
  f.number("users", c.users, 1, 100'000);
  f.number("entities", c.entities, 1, 10'000);
  f.number("commands_max", c.commands_max, 1, 10'000);
  f.between("arrival", c.arrival);
  f.between("think", c.think);
  describe_percent(f, "duplicate_percent", c.duplicate_percent);
  describe_percent(f, "look_percent", c.look_percent);
}

/// The table of a kind of props, as [[shelf]]
template <class Fields>
void describe(Fields& f, prop& p, const prop_kind& as) {
  f.text(as.name, p.name);
  for (std::size_t i = 0; i < as.numbers.size(); ++i)
    f.number(as.numbers[i].key, p.numbers[i], as.numbers[i].min, as.numbers[i].max);
}

/// [[client]], but for its steps
template <class Fields>
void describe(Fields& f, client_script& c) {
  f.text("name", c.name);
  f.text("user", c.user);
  f.time("start", c.start);
  f.node("node", c.node);
  f.flag("operator", c.is_operator);
  f.text("roles", c.roles);
}

/// An asking step, and part of a command fault. `whom`: the key of the entity.
template <class Fields>
void describe_ask(Fields& f, ask_step& s, std::string_view whom) {
  f.text(whom, s.entity);
  f.text("command", s.command);
  f.text("body", s.body);
  f.number("copies", s.copies, 1, 1000);
  f.flag("optional", s.optional);
}

template <class Fields>
void describe(Fields& f, ask_step& s) {
  describe_ask(f, s, "ask");
}
template <class Fields>
void describe(Fields& f, view_step& s) {
  f.text("view", s.entity);
  f.flag("stale", s.stale);
  f.text("keep", s.keep);
}
template <class Fields>
void describe(Fields& f, await_step& s) {
  f.text("await", s.entity);
  f.text("path", s.path);
  f.texts("in", s.values);
  f.time("within", s.within);
  f.flag("required", s.required);
}
template <class Fields>
void describe(Fields& f, wait_step& s) {
  f.time("wait", s.time);
}

/// [[expect]]
template <class Fields>
void describe(Fields& f, expectation& e) {
  f.text("entity", e.entity);
  f.text("path", e.path);
  f.texts("in", e.values);
}

template <class Fields>
void describe(Fields& f, trigger::event_match& m) {
  f.text("on", m.type);
  f.text("id_prefix", m.id_prefix);
  f.field_is("where", m.field, m.value);
  f.number("nth", m.nth, 1, count_max);
}
template <class Fields>
void describe(Fields& f, trigger::journal_write& w) {
  f.number("on_write", w.number, 1, std::numeric_limits<std::int64_t>::max());
  f.choice("moment", w.moment, write_moments);
}
template <class Fields>
void describe(Fields& f, trigger::probe_match& m) {
  f.text("on_probe", m.name);
  f.number("nth", m.nth, 1, count_max);
}

template <class Fields>
void describe(Fields& f, crash_fault& x) {
  f.time("down", x.down);
  f.choice("unsynced", x.in_flight, unsynced_fates);
}
template <class Fields>
void describe(Fields& f, stop_fault& x) {
  f.time("down", x.down);
}
template <class Fields>
void describe(Fields& f, pause_fault& x) {
  f.time("lasts", x.lasts);
}
template <class Fields>
void describe(Fields& f, disk_full_fault& x) {
  f.time("lasts", x.lasts);
}
template <class Fields>
void describe(Fields& f, disk_error_fault& x) {
  f.time("restart_after", x.restart_after);
}
template <class Fields>
void describe(Fields& f, slow_disk_fault& x) {
  f.time("lasts", x.lasts);
  f.between("write", x.write);
}
template <class Fields>
void describe(Fields&, bit_rot_fault&) {}
template <class Fields>
void describe(Fields& f, clock_fault& x) {
  describe(f, x.to);
}
template <class Fields>
void describe(Fields& f, link_fault& x) {
  f.ends("between", x.a, x.b);
  f.flag("one_way", x.one_way);
  describe(f, x.conditions);
  f.time("lasts", x.lasts);
}
template <class Fields>
void describe(Fields& f, processor_fault& x) {
  f.choice("behaviour", x.behaviour, behaviours);
  f.between("answer_after", x.answer_after);
  f.time("lasts", x.lasts);
}
template <class Fields>
void describe(Fields& f, command_fault& x) {
  describe_ask(f, x.what, "entity");
}
template <class Fields>
void describe(Fields&, backup_fault&) {}
template <class Fields>
void describe(Fields& f, restore_fault& x) {
  f.time("down", x.down);
}
template <class Fields>
void describe(Fields& f, outage_fault& x) {
  f.text("of", x.target);
  f.time("lasts", x.lasts);
  f.flag("hangs", x.hangs);
}
template <class Fields>
void describe(Fields& f, region_fault& x) {
  f.choice("command", x.command, region_commands);
  f.flag("force", x.force);
  f.flag("optional", x.optional);
}
template <class Fields>
void describe(Fields& f, wrong_config_fault& x) {
  f.choice("config", x.config, wrong_configs);
  f.time("down", x.down);
}
template <class Fields>
void describe(Fields& f, old_directory_fault& x) {
  f.time("age", x.age);
  f.time("down", x.down);
}
template <class Fields>
void describe(Fields& f, missing_files_fault& x) {
  f.choice("files", x.files, missing_files);
  f.time("down", x.down);
}
template <class Fields>
void describe(Fields& f, wrong_clock_fault& x) {
  f.time("ahead_by", x.ahead_by, any_time);
  f.time("lasts", x.lasts);
  f.flag("at_boot", x.at_boot);
}
template <class Fields>
void describe(Fields& f, second_copy_fault& x) {
  f.time("lasts", x.lasts);
}

}  // namespace bv::sim::format
