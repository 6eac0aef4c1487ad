#include "runtime/tracing/tracer.hpp"

#include <doctest/doctest.h>
#include <rapidcheck.h>

#include <set>

#include "runtime/tracing/sampler.hpp"
#include "runtime/tracing/span.hpp"
#include "tests/runtime/hand_clock.hpp"

namespace bv::runtime {
namespace {

constexpr std::string_view sampled_caller = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";
constexpr std::string_view unsampled_caller = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-00";

std::string joined_span_names(const std::vector<finished_span>& spans) {
  std::string names;
  for (const auto& ended : spans) names += ended->name;
  return names;
}

}  // namespace

TEST_CASE("tracer: when disabled, it records nothing but still gives each request a traceparent") {
  const test::hand_clock time;
  tracer tracing(time);
  const auto fresh = tracing.start_request("malformed");
  CHECK(parse_traceparent(fresh.traceparent).value().sampled());
  CHECK(fresh.span.get() == nullptr);
  CHECK(tracing.start_child(fresh.traceparent, "child").get() == nullptr);
  const auto continued = tracing.start_request(unsampled_caller).traceparent;
  CHECK(continued.starts_with(unsampled_caller.substr(0, 36)));
  CHECK(continued.ends_with("-00"));
  CHECK(continued != std::string(unsampled_caller));
}

TEST_CASE("tracer: a caller's decision overrides the ratio only if sampling is parent-based") {
  const test::hand_clock time;
  for (const bool parent_based : {true, false}) {
    tracer never(time, {.enabled = true, .sampling = {0, parent_based}});
    tracer always(time, {.enabled = true, .sampling = {1, parent_based}});
    const auto wanted = never.start_request(sampled_caller), unwanted = always.start_request(unsampled_caller);
    CHECK((wanted.span != nullptr) == parent_based);
    CHECK(is_sampled(wanted.traceparent) == parent_based);
    CHECK((unwanted.span == nullptr) == parent_based);
    CHECK(is_sampled(unwanted.traceparent) != parent_based);
  }
}

TEST_CASE("tracer: new traces have distinct IDs, and are sampled at the ratio") {
  const test::hand_clock time;
  std::set<hash128_value> ids;
  int sampled = 0;
  for (const std::uint64_t seed : {1U, 2U}) {
    tracer tracing(time, {.enabled = true, .sampling = {.ratio = 0.1}, .seed = seed});
    for (int i = 0; i < 5'000; ++i) {
      const auto request = tracing.start_request({});
      ids.insert(parse_traceparent(request.traceparent).value().trace_id);
      if (request.span) ++sampled;
    }
  }
  CHECK(ids.size() == 10'000);
  CHECK(sampled > 850);
  CHECK(sampled < 1'150);
}

TEST_CASE("sampler: a higher ratio keeps every trace that a lower one keeps") {
  CHECK(rc::check([] {
    const hash128_value id{1, *rc::gen::resize(rc::kNominalSize, rc::gen::arbitrary<std::uint64_t>())};
    const auto lower = *rc::gen::inRange(0, 101), higher = *rc::gen::inRange(lower, 101);
    const bool by_lower = sampler{lower / 100.0}.samples(id, {}), by_higher = sampler{higher / 100.0}.samples(id, {});
    RC_ASSERT((!by_lower || by_higher));
  }));
}

TEST_CASE("tracer: a child has its parent's trace, and the times of the clock") {
  test::hand_clock time;
  tracer tracing(time, {.enabled = true});
  const auto request = tracing.start_request(sampled_caller);
  CHECK(request.span->parent_id == 0x00f067aa0ba902b7U);
  const auto child = tracing.start_child(request.traceparent, "child");
  time.advance(duration{5});
  tracing.finish(child);
  tracing.finish(tracing.start_request({}).span);
  const auto found = tracing.recent(request.span->context.trace_id);
  REQUIRE(found.size() == 1);
  CHECK(found[0]->parent_id == request.span->context.span_id);
  CHECK((found[0]->end - found[0]->start).count() == 5);
  CHECK(tracing.start_child(unsampled_caller, "child").get() == nullptr);
}

TEST_CASE("tracer: a full queue drops and counts new spans, and a full ring forgets old ones") {
  const test::hand_clock time;
  tracer tracing(time, {.enabled = true, .queued_spans_max = 3, .recent_spans_max = 2});
  int notified = 0;
  tracing.notify_at(2, [&] { ++notified; });
  for (const char* name : {"a", "b", "c", "d", "e"}) tracing.finish(tracing.start_child(sampled_caller, name));
  CHECK(notified == 1);
  CHECK(tracing.metrics().finished == 5);
  CHECK(tracing.metrics().dropped == 2);
  CHECK(joined_span_names(tracing.recent()) == "de");
  CHECK(joined_span_names(tracing.take(2)) == "ab");
  tracing.finish(tracing.start_child(sampled_caller, "f"));
  CHECK(notified == 2);
  CHECK(joined_span_names(tracing.take(9)) == "cf");
}

TEST_CASE("tracer: without an exporter, no span counts as dropped") {
  const test::hand_clock time;
  tracer tracing(time, {.enabled = true});
  tracing.finish(tracing.start_child(sampled_caller, "a"));
  CHECK(tracing.metrics().dropped == 0);
  CHECK(tracing.metrics().queued == 0);
}

TEST_CASE("span: texts are valid UTF-8, and are truncated between characters") {
  span target;
  target.set_text("key", "a\xff\xed\xa0\x80z\xc3");
  CHECK(std::string(target.text("key")) == "a????z?");
  std::string long_text;
  for (int i = 0; i < 400; ++i) long_text += "\xe2\x82\xac";
  target.set_text("key", long_text);
  CHECK(std::string(target.text("key")) == long_text.substr(0, 3 * span::text_characters_max));
  CHECK(target.attributes.size() == 1);
}

TEST_CASE("span: an error leaves only its code, and a rejection is no failure") {
  span rejected, timed_out;
  rejected.set_error({error_kind::conflict, "cart_full", "personal"});
  timed_out.set_error({error_kind::timeout, "deadline_passed", "personal"});
  CHECK_FALSE(rejected.failed);
  CHECK(std::string(rejected.text(span_key::rejection)) == "cart_full");
  CHECK(timed_out.failed);
  CHECK(std::string(timed_out.text(span_key::error_type)) == "deadline_passed");
  CHECK(rejected.attributes.size() + timed_out.attributes.size() == 2);
}

}  // namespace bv::runtime
