#include "actors/shared/providers/contracts/reconciliation.hpp"

#include <bitvelocity/toolkit/rules.hpp>
#include <chrono>

#include "actors/providers_aggregates.hpp"

namespace bv::providers::reconciliation {
namespace {

using decision = result<std::vector<event>>;

/// A million payments; and the end of a provider whose pages lead in a circle.
constexpr std::uint32_t pages_max = 10'000;
/// The provider goes by its own clock, and must not leave out what we compare.
constexpr duration clocks_differ_max = std::chrono::minutes{10};

page_wanted page(const std::string& id, std::uint32_t number, timestamp since, const std::string& cursor,
                 bool top_ups) {
  return {id, number, since - clocks_differ_max, cursor, top_ups};
}

decision on(const state& now, const begin& wish, const runtime::context& about) {
  if (now.status != status::unbegun)
    return rejected("reconciliation_exists", "this reconciliation has already started; start a new one");
  const began fact{std::string(about.self.id()), about.now - std::chrono::days{wish.days},
                   about.now - std::chrono::seconds{wish.settled_seconds}};
  return std::vector<event>{fact, page(fact.id, 1, fact.since, {}, false)};
}

decision on(const state& now, const record_page& told, const runtime::context& ctx) {
  if (now.status != status::reading || told.number != now.pages + 1) return std::vector<event>{};
  std::vector<event> events{page_read{told.entries, now.reads_top_ups}};
  if (told.next.empty() && (now.reads_top_ups || runtime::cluster_is_below(ctx.known, runtime::level_after_0_3)))
    events.emplace_back(finished{});
  else if (told.number >= pages_max)
    events.emplace_back(failed{"too_many_pages"});
  else
    events.emplace_back(page(now.id, told.number + 1, now.since, told.next, now.reads_top_ups || told.next.empty()));
  return events;
}

decision on(const state& now, const give_up& wish, const runtime::context&) {
  if (now.status != status::reading) return std::vector<event>{};
  return std::vector<event>{failed{wish.reason}};
}

void apply(state& now, const began& fact) {
  now.id = fact.id;
  now.status = status::reading;
  now.since = fact.since;
  now.settled_by = fact.settled_by;
}
void apply(state& now, const page_wanted& fact) { now.reads_top_ups = fact.top_ups; }
void apply(state& now, const page_read& fact) {
  ++now.pages;
  now.payments += fact.entries.size();
}
void apply(state& now, const finished&) { now.status = status::done; }
void apply(state& now, const failed& fact) {
  now.status = status::failed;
  now.reason = fact.reason;
}

}  // namespace

result<std::vector<event>> decide(const state& now, const command& asked, const runtime::context& about) {
  return std::visit([&](const auto& one) { return on(now, one, about); }, asked);
}

void evolve(state& now, const event& happened) {
  std::visit([&](const auto& one) { apply(now, one); }, happened);
}

}  // namespace bv::providers::reconciliation

std::unique_ptr<bv::runtime::aggregate_type> bv::providers::make_reconciliation() {
  return std::make_unique<runtime::typed_aggregate<reconciliation::contract>>();
}
