// The cost is what an answer is expected to hold: 1 for each object, 10 for each question at the door, 100 for a command.
// A list counts as often as its page is long; one of unknown length as field_def::count says, and the writer bounds the rest.
#include "protocols/graphql/run/plan.hpp"

#include <algorithm>
#include <span>
#include <utility>

#include "protocols/graphql/checks/collector.hpp"

namespace bv::graphql {
namespace {

constexpr std::uint64_t cost_of_asking = 10, cost_of_command = 100;

class planner {
 public:
  explicit planner(plan& into) : into_(into) {}

  /// Gives their cost. `page`: the size of the one that they are fields of.
  std::uint64_t add(std::vector<planned>& to, const collector::sets& sets, const named_type& object, std::size_t depth,
                    std::uint64_t page) {
    std::uint64_t cost = 0;
    const auto groups = fields_.collect(sets, [&](const selection& one) {
      return (one.is == selection::kind::field || one.on->takes_in(object)) && into_.values.includes(one);
    });
    to.reserve(groups.size());
    for (const auto& group : groups) {
      const auto& first = *group.front();
      auto& made =
          to.emplace_back(planned{first.key, first.on == &object ? first.def : object.find(first.name), first.at});
      made.arguments = into_.values.arguments(first.arguments, made.def->arguments);
      check(made, depth);
      if (made.def->type.named->is_composite()) cost += add_below(made, group, depth, page);
      cost += !made.asks() ? 0 : depth == 1 && into_.is == purpose::mutation ? cost_of_command : cost_of_asking;
    }
    return std::min(cost, cost_told_max);
  }

 private:
  /// No product of it with a count overflows.
  static constexpr std::uint64_t cost_told_max = std::uint64_t{1} << 31;

  void check(const planned& one, std::size_t depth) {
    const auto& most = into_.bounds;
    into_.depth = std::max(into_.depth, depth);
    if (depth > most.depth_max) throw beyond("too_deep", most.depth_max, "levels of nested fields are allowed", one.at);
    if (one.key != one.def->name && ++into_.aliases > most.aliases_max)
      throw beyond("too_many_aliases", most.aliases_max, "aliases are allowed", one.at);
    if (one.asks() && into_.is == purpose::subscription)
      throw invalid("entity_in_subscription",
                    "a subscription cannot read current state: request " + in_quotes(one.def->name) + " in a query",
                    one.at);
  }

  std::uint64_t add_below(planned& to, const collector::fields& group, std::size_t depth, std::uint64_t page) {
    const auto& def = *to.def;
    const auto* const first = to.on({}, nullptr).argument("first");
    const auto own = first ? static_cast<std::uint64_t>(std::max<std::int64_t>(0, first->integer)) : def.count;
    const auto sets = collector::below(group);
    const auto& members = def.type.named->members;
    std::uint64_t dearest = 0;
    for (const auto* object : members.empty() ? std::span(&def.type.named, 1) : std::span(members)) {
      auto& fields = to.below.emplace_back();
      dearest = std::max(dearest, add(fields, sets, *object, depth + 1, own));
      to.asks_below |= std::ranges::any_of(fields, [](const planned& one) { return one.asks() || one.asks_below; });
    }
    const auto objects = !def.type.is_list() ? 1 : def.count == 0 ? page : own;
    return std::min(objects * (1 + dearest), cost_told_max);
  }

  plan& into_;
  collector fields_;
};

const definition& operation_in(const document& written, std::string_view name) {
  const definition* found = nullptr;
  for (const auto& one : written.definitions) {
    if (one.is == purpose::fragment || (!name.empty() && one.name != name)) continue;
    if (found) throw invalid("unknown_operation", "there are several operations: select one with operationName");
    found = &one;
  }
  if (!found) throw invalid("unknown_operation", "there is no operation " + in_quotes(name));
  return *found;
}

}  // namespace

checked<std::shared_ptr<const plan>> make_plan(std::shared_ptr<const document> written, const operation_wish& wish,
                                               const limits& bounds) {
  const auto made = std::make_shared<plan>(plan{.bounds = bounds, .written = std::move(written), .said = wish.said});
  try {
    const auto& operation = operation_in(*made->written, wish.name);
    made->is = operation.is;
    made->values.take_variables(operation, wish.variables);
    made->cost = planner(*made).add(made->roots, {&operation.below}, *operation.on, 1, 1);
    if (made->cost > bounds.cost_max)
      throw beyond("too_costly", bounds.cost_max,
                   "cost units are allowed per request, but this one costs " + std::to_string(made->cost) +
                       "; request smaller pages",
                   operation.at);
    if (made->is == purpose::subscription && made->roots.empty())
      throw invalid("one_root_only", "the subscription's field is skipped", operation.at);
  } catch (const fault& found) {
    return refused(found);
  }
  return made;
}

}  // namespace bv::graphql
